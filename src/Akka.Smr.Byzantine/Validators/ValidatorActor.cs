using Akka.Actor;
using Akka.Event;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Storage;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>
/// Takes a validator through its heights: decide a block, store it, apply it, and only then begin the next. Any exception halts it until
/// its process is restarted, because silence is always safe.
/// </summary>
internal sealed class ValidatorActor : TimerActor
{
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    private const int MaxEarlyMessages = 12;

    private readonly ValidatorContext _context;
    private readonly ValidatorFolder? _folder;
    private readonly RequestPool _pool = new();
    private readonly ClientService _clients;
    private readonly BlockExecutor _executor;
    private readonly CatchUp _catchUp;
    private readonly StatusReporter _status;
    private readonly Sightings _sightings;
    private readonly DirectService _direct;

    // Each peer's latest messages for heights that have not begun here.
    private readonly Dictionary<VerifyingKey, Queue<Message>> _early = [];
    private HeightDriver? _height;

    // Still receives votes, because one that arrives after the decision can be evidence.
    private HeightDriver? _previous;

    public ValidatorActor(ValidatorSetup setup, IActorRef journal, ValidatorMonitor monitor)
    {
        (_context, _folder) = (new ValidatorContext(setup, journal, Context, Timers), setup.Folder);
        _clients = new ClientService(_context, _pool);
        _executor = new BlockExecutor(_context, _pool, _clients, BeginHeight);
        _catchUp = new CatchUp(_context);
        _status = new StatusReporter(_context, _catchUp, _pool, monitor);
        (_sightings, _direct) = (new Sightings(_context), new DirectService(_context, Self));
    }

    protected override void PostStop() => _context.Network.Connect(Self, [], []);

    protected override void OnReceive(object message)
    {
        try
        {
            if (message is ReceivedFrame { Frame.Request: { } request, Link: var link } && _status.Problem is { } problem)
                ClientService.Notify(link, Hash.Of(request.Content.Span), problem);
            if (message is ReceivedFrame { Frame.BodyCase: Wire.Frame.BodyOneofCase.StatusRequest } asking)
                _status.Answer(asking, _height);
            else if (message is ReceivedFrame { Frame.BodyCase: Wire.Frame.BodyOneofCase.RosterCheck } check)
                _clients.OnRosterCheck(check.Link, check.Frame, !_status.IsHalted && _catchUp.IsCurrent);
            else if (!_status.IsHalted)
                Handle(message);
        }
        catch (Exception thrown)
        {
            _status.Halt(thrown);
            _executor.Halt(thrown.Message);
        }
        finally
        {
            (message as ReceivedFrame)?.Done();
        }
    }

    private void Handle(object message)
    {
        switch (message)
        {
            case Continuation continuation:
                continuation.Run();
                break;
            case ReceivedFrame { Frame.Request: { } request } delivery:
                _clients.OnRequest(delivery.Link, request);
                _height?.CheckForWork();
                break;
            case ReceivedFrame { Frame.Call: { } call, Link: var link }:
                _direct.OnCall(link, call);
                break;
            case ReceivedFrame { Frame.Results: { } results, Link.Peer: var peer } when _context.Peers.Contains(peer):
                _context.ResultCheck.OnReport(peer, results);
                break;
            case ReceivedFrame delivery when _context.Peers.Contains(delivery.Link.Peer):
                OnPeerFrame(delivery.Link, delivery.Frame);
                break;
            case OrderedApplied applied:
                _executor.OnApplied(applied);
                break;
            case ExternalLogOpened opened:
                _executor.OnOpened(Sender, opened);
                break;
            case Open open:
                OpenStorage(open.StartReplica);
                break;
        }
    }

    private void OpenStorage(Func<SmrClient> startReplica)
    {
        var isKeyUsed = _folder?.IsUsed(_context.Key.PublicKey) == true;
        _context.Votes.Open(isKeyUsed, () => _context.Blocks.Open(() => _context.Evidence.Open(() => _context.Results.Open(() =>
        {
            if (!isKeyUsed)
                _folder?.MarkUsed(_context.Key.PublicKey);
            _status.OnOpened(startReplica());
            _context.Connect(Self);
            Tick();
        }))));
    }

    private void Tick()
    {
        Timers.StartSingleTimer(nameof(Tick), new Continuation(Tick), TickInterval);
        var time = Math.Max(_context.UtcTicks, _context.Blocks.Head.Time);
        _pool.RemoveAll(request => !request.IsValidAt(time));

        // A release that cannot apply the stored blocks must not rule out its own rollback.
        _context.Heartbeats.Send(_height?.Voting, _height is null ? null : _context.Levels.Announce(_context.Blocks.Head, time));
        _context.ResultCheck.Announce();
        if (_context.Copies.Tick() && _height is { IsDecided: false })
            _height = new HeightDriver(_context, _pool, _height.Rules.Machine, Commit);
        _catchUp.Tick();
        _height?.Tick();
        _status.Publish(_height);
    }

    private void OnPeerFrame(ILink link, Wire.Frame frame)
    {
        if (frame.Heartbeat is { } heartbeat)
            _context.Heartbeats.Receive(link.Peer, heartbeat);
        Message? message;
        try
        {
            message = frame.ReadMessage();
            _sightings.Observe(link, frame);
            if (frame.Sighting is { } sighting)
                _context.Copies.OnSighting(link.Peer, sighting);
            if (frame.Decisions is { } decisions)
                _catchUp.OnDecisions(link.Peer, decisions);
        }
        catch (InvalidDataException)
        {
            return;
        }

        if (message is not null)
            OnMessage(link.Peer, message);
        else if (frame.BodyCase == Wire.Frame.BodyOneofCase.Height)
            _catchUp.OnHeight(link.Peer, frame.Height);
        else if (frame.BodyCase == Wire.Frame.BodyOneofCase.FetchFrom)
            _catchUp.Serve(link, frame.FetchFrom);
        else
            AdoptFetched();
    }

    private void OnMessage(VerifyingKey sender, Message message)
    {
        if (message.Height == _height?.Committee.Height)
        {
            _height.Receive(sender, message);
        }
        else if (message.Height == _previous?.Committee.Height)
        {
            _previous.Receive(sender, message);
        }
        else if (message.Height > _context.Blocks.Head.Height)
        {
            var early = _early.TryGetValue(sender, out var known) ? known : _early[sender] = [];
            early.Enqueue(message);
            if (early.Count > MaxEarlyMessages)
                early.Dequeue();
        }
    }

    private void BeginHeight(MachineState machine)
    {
        // A restarted replica reports the same state again. A second core for that height would forget its votes.
        if (_height?.Committee.Height > _context.Blocks.Head.Height)
            return;
        _previous = _height;
        _height = new HeightDriver(_context, _pool, machine, Commit);
        AdoptFetched();
        foreach (var (sender, early) in _early)
        {
            for (var count = early.Count; count > 0; count--)
                OnMessage(sender, early.Dequeue());
        }

        _height.CheckForWork();
    }

    private void AdoptFetched()
    {
        if (_height is { IsDecided: false } && _catchUp.Take(_height.Committee) is { } decision)
            _height.Adopt(decision);
    }

    private void Commit(Certified decision)
    {
        var (block, committee) = (new Block(decision.Value!.Bytes.Span), _height!.Committee);
        if (block.Content.Parent != committee.Parent.Hash)
            throw new InvalidOperationException($"The chain has forked before height {committee.Height}: too many validators are faulty.");
        _context.Copies.OnDecision(decision, committee.Self);
        _context.Blocks.Append(decision, block, committee.HeadAfter(block, decision.Value.Id), () =>
        {
            if (block.Amendment is not null)
                OnAmended(block.Items[0].Request, committee.Membership, decision);
            if (block.FeatureLevel is { } level)
                _context.Log.Info("Group {0} uses feature level {1} after block {2}.", _context.Genesis.Name, level, decision.Height);
            _executor.Continue();
        });
    }

    private void OnAmended(SignedRequest amendment, Membership before, Certified decision)
    {
        _context.Log.Info("Group {0} uses roster {1} after block {2}.", _context.Genesis.Name, _context.Membership.Number, decision.Height);
        _clients.Answer([(amendment.Id, BlockReplies.ToAmendment(amendment))]);

        // Requests in the pool count as verified, so those of replaced keys must leave it.
        _pool.RemoveAll(request =>
            request.Amendment is not null || !Equals(before.SignerOf(request.Content), _context.Membership.SignerOf(request.Content)));

        // A removed validator cannot fetch this block later.
        foreach (var removed in before.Validators.Except(_context.Membership.Validators).Intersect(_context.Peers))
            _context.Network.Send(removed, decision.ToFrame());
        _context.Connect(Self);
    }

    /// <summary>The first message. The replica starts only once the stored votes and blocks are known to belong to this group.</summary>
    internal sealed record Open(Func<SmrClient> StartReplica) : INoSerializationVerificationNeeded;
}
