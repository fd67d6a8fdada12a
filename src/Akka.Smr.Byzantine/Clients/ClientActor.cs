using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Clients;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Values.Payloads;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>Signs requests, sends them to all validators until enough replies agree, and follows changes of the roster.</summary>
internal sealed class ClientActor(Genesis genesis, SigningKey key, INetwork network) : TimerActor
{
    private const int MaxPending = 4096;
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    // How far this clock may be behind the validators'.
    private static readonly TimeSpan ClockAllowance = TimeSpan.FromMinutes(1);

    private readonly List<Membership> _memberships = [.. genesis.Memberships];
    private readonly Dictionary<VerifyingKey, Wire.Roster> _nextRosters = [];
    private readonly Dictionary<Hash, Pending> _pending = [];
    private readonly Dictionary<long, StatusSurvey> _surveys = [];
    private readonly Dictionary<long, AmendmentCheck> _amendments = [];
    private readonly SessionPool _sessions = new();
    private readonly DirectCalls _direct = new(network);
    private (object? Serialization, RequestEncoder Encoder) _encoding;
    private long _lastSurvey;

    private enum Signal
    {
        Retry,
    }

    private static TimeSpan Clock => Context.System.Scheduler.MonotonicClock;

    private Membership Membership => _memberships[^1];

    private RosterChecks Checks => field ??= new(Broadcast);

    protected override void PreStart() => Connect();

    protected override void PostStop() => network.Connect(Self, [], []);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Call call:
                if (Begin(call) is { } rejection)
                    call.Completion.Answer(rejection);
                break;
            case AmendmentCheck check:
                _amendments.Add(++_lastSurvey, check);
                Connect();
                Survey(_lastSurvey, check);
                break;
            case DirectCall call:
                _direct.Begin(call, Membership);
                break;
            case StatusSurvey survey:
                _surveys.Add(++_lastSurvey, survey);
                Checks.Start(Membership);
                Broadcast(new Wire.Frame { StatusRequest = _lastSurvey });
                break;
            case ReceivedFrame delivery:
                Receive(delivery);
                break;
            case Signal.Retry:
                _direct.Retry();
                Retry();
                break;
        }

        if (_pending.Count + _surveys.Count + _amendments.Count + _direct.Count > 0 && !Timers.IsTimerActive(Signal.Retry))
            Timers.StartSingleTimer(Signal.Retry, RetryInterval / 2);
    }

    // A validator that an amendment moves must answer at its new address.
    private void Connect() => network.Connect(
        Self, [.. _amendments.Values.SelectMany(static check => check.Next.Roster.Validators), .. Membership.Roster.Validators], []);

    private void Survey(long number, AmendmentCheck check)
    {
        if (Clock < check.Deadline)
        {
            foreach (var validator in check.Next.Validators.Union(Membership.Validators))
                network.Send(validator, new Wire.Frame { StatusRequest = number });
            return;
        }

        check.Call.Completion.Answer(Results.Rejected(SmrRejection.InvalidChange, check.DescribeFailure(network)));
        _amendments.Remove(number);
        Connect();
    }

    private void OnAnswer(AmendmentCheck check, VerifyingKey validator, Wire.Status status)
    {
        check.Add(validator, status);
        if (!check.HasPassed(Membership))
            return;
        _amendments.Remove(status.Request);
        Connect();
        Self.Tell(check.Call);
    }

    private SmrResult<object?>? Begin(Call call)
    {
        if (_pending.Count >= MaxPending)
            return Results.Rejected(SmrRejection.Overloaded, $"The client has {MaxPending} requests in flight. Wait for some of them.");

        // An extension that registers a serializer replaces the system's serialization, perhaps after this client was created.
        if (_encoding.Serialization != Context.System.Serialization)
            _encoding = (Context.System.Serialization, new RequestEncoder(new GroupSettings { Name = genesis.Name }, Context));
        var body = (call.Message as Wire.SignedRoster)?.ToByteArray();
        if (body is null
            && !_encoding.Encoder.TryEncode(call.Message, call.Message.GetType(), 0, PayloadFormatVersion.Second, out body, out var error))
            return Results.Rejected(SmrRejection.NotSerializable, error);
        var expires = (Context.System.Scheduler.Now + call.Timeout + ClockAllowance).UtcTicks;
        var content = new Wire.Request { Kind = call.Kind, Signer = key.Name, Expires = expires, Body = WireCodec.Wrap(body) };
        (content.Session, content.Sequence) = call.Kind == Wire.RequestKind.Command ? _sessions.Take(expires) : SessionPool.New();
        var request = SignedRequest.Sign(content, key, genesis.Signatures);
        if (request.Size > Limits.RequestBytes)
            return Results.Rejected(
                SmrRejection.TooLarge, $"The request has {request.Size} bytes, and the limit is {Limits.RequestBytes}.");
        _pending[request.Id] = new Pending(call, request, Clock + call.Timeout, Checks.Next) { RetryAt = Clock + RetryInterval };
        Broadcast(new Wire.Frame { Request = request.Signed });
        Checks.Request(Membership);
        return null;
    }

    private void Receive(ReceivedFrame delivery)
    {
        try
        {
            if (delivery.Frame.Status is { } status && _amendments.TryGetValue(status.Request, out var check))
                OnAnswer(check, delivery.Link.Peer, status);
            else if (Membership.Validators.Find(delivery.Link.Peer.Equals) is { } validator)
                OnFrame(validator, delivery.Frame);
        }
        catch (Exception thrown) when (WireCodec.IsMalformed(thrown))
        {
            // Only a faulty validator sends this, and the others suffice.
        }
        finally
        {
            delivery.Done();
        }
    }

    private void OnFrame(VerifyingKey validator, Wire.Frame frame)
    {
        switch (frame)
        {
            case { Replies: { } signed }:
                OnReplies(validator, signed);
                break;
            case { Answer: { } answer }:
                _direct.OnAnswer(validator, answer);
                break;
            case { Notice: { } notice }:
                Find(notice.Request)?.Notices[validator] = PeerText.Of(notice.Text);
                break;
            case { BodyCase: Wire.Frame.BodyOneofCase.RosterCheck } when Checks.Add(validator, frame, Membership):
                _pending.Values.Where(static pending => !pending.Tally.IsEmpty).ToList().ForEach(CompleteIfAgreed);
                break;
            case { NextRoster: { Roster: { } roster } next } when roster.Number == Membership.Number + 1:
                OnNextRoster(validator, next);
                break;
            case { Status: { } status } when _surveys.TryGetValue(status.Request, out var survey):
                survey.Add(validator, status, _memberships);
                if (survey.IsComplete(Membership) && _surveys.Remove(status.Request))
                    survey.Finish(Membership, network);
                break;
        }
    }

    private void OnReplies(VerifyingKey validator, Wire.Signed signed)
    {
        var awaited = Wire.Replies.Parser.ParseFrom(signed.Content).Items.Where(reply => Find(reply.Request) is not null);
        if (!awaited.Any() || !validator.Verify(genesis.Signatures.OfReplies(signed.Content), signed.Signature.Span))
            return;
        foreach (var reply in awaited)
        {
            var pending = Find(reply.Request)!;
            pending.Tally.Add(validator, reply);
            CompleteIfAgreed(pending);
        }
    }

    private void CompleteIfAgreed(Pending pending)
    {
        if (IsRosterConfirmed(pending) && pending.Tally.Agreed(Membership) is { } agreed)
            Complete(pending, agreed);
    }

    // An amendment is decided under the roster before it, and its new validators may not run yet.
    private bool IsRosterConfirmed(Pending pending) =>
        pending.Check <= Checks.Confirmed || pending.Request.Amendment?.Roster.Number <= Membership.Number + 1;

    // Operators may have signed a roster that no block has, so an honest validator must vouch for it too.
    private void OnNextRoster(VerifyingKey validator, Wire.SignedRoster next)
    {
        _nextRosters[validator] = next.Roster;
        if (_nextRosters.Values.Count(next.Roster.Equals) <= Membership.Faulty)
            return;
        _memberships.Add(Membership.Amend(next, genesis.Signatures));
        _nextRosters.Clear();
        Connect();
        Checks.Start(Membership);
    }

    private void Retry()
    {
        foreach (var pending in _pending.Values.ToList())
        {
            if (Clock < pending.RetryAt && Clock < pending.Deadline)
                continue;
            if (IsRosterConfirmed(pending) && pending.Tally.AgreedFailure(Membership) is { } failure)
                Complete(pending, failure);
            else if (Clock < pending.Deadline)
                Resend(pending);
            else
                GiveUp(pending);
        }

        Checks.Start(Membership);
        foreach (var (number, check) in _amendments.ToList())
            Survey(number, check);
        foreach (var (number, survey) in _surveys.ToList())
        {
            if (Clock < survey.Deadline)
                Broadcast(new Wire.Frame { StatusRequest = number });
            else if (_surveys.Remove(number))
                survey.Finish(Membership, network);
        }
    }

    private void Complete(Pending pending, Wire.Reply reply)
    {
        var result = ReplyResults.Of(reply, pending.Call.Completion.Expected!, Context.System.Serialization);
        _pending.Remove(pending.Request.Id);
        if (pending.Call.Kind == Wire.RequestKind.Command && result.Outcome != SmrOutcome.Unknown)
            _sessions.Return(pending.Request.Content);
        pending.Call.Completion.Answer(result);
    }

    private void GiveUp(Pending pending)
    {
        _pending.Remove(pending.Request.Id);
        var reports = Membership.Validators.Select(validator => $"{validator.Name}: " + (pending.Tally.Has(validator)
            ? "It has replied."
            : pending.Notices.GetValueOrDefault(validator) ?? network.ProblemOf(validator) ?? "No reply."));
        var failure = pending.Tally.Agreed(Membership) is null
            ? $"No {Membership.Faulty + 1} validators agreed"
            : $"The genesis file may be outdated: no {Quorums.Of(Membership.Validators.Count)} validators confirmed its roster";
        pending.Call.Completion.Answer(Results.Unknown(
            UnknownReason.TimedOut, $"{failure} within {pending.Call.Timeout.TotalSeconds} s. {string.Join(' ', reports)}"));
    }

    private Pending? Find(ByteString id) => _pending.GetValueOrDefault(Hash.Read(id.Span));

    // A copy that is still on its way is not repeated, so that retries do not fill a slow link.
    private void Resend(Pending pending)
    {
        pending.RetryAt = Clock + RetryInterval;
        foreach (var validator in Membership.Validators)
        {
            if (!Checks.HasAnswered(validator, pending.ResentBefore.GetValueOrDefault(validator, pending.Check)))
                continue;
            pending.ResentBefore[validator] = Checks.Next;
            network.Send(validator, new Wire.Frame { Request = pending.Request.Signed });
        }
    }

    private void Broadcast(Wire.Frame frame) => Membership.Validators.ForEach(validator => network.Send(validator, frame));

    internal sealed record Call(Wire.RequestKind Kind, object Message, TimeSpan Timeout, RequestCompletion Completion)
        : INoSerializationVerificationNeeded;

    private sealed record Pending(Call Call, SignedRequest Request, TimeSpan Deadline, long Check)
    {
        public ReplyTally Tally { get; } = new();

        public Dictionary<VerifyingKey, string> Notices => field ??= [];

        public Dictionary<VerifyingKey, long> ResentBefore => field ??= [];

        public TimeSpan RetryAt { get; set; }
    }
}
