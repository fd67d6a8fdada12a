using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Serves backups of the group, part by part, from this replica's snapshot, log and events. The group keeps running meanwhile. See
/// <see cref="BackupStep"/> for the requests.
/// </summary>
internal sealed class BackupHandler(
    IReplicaIncarnation incarnation, IActorRef store, ReplicaSnapshots snapshots, CommandHandler requests, ReplicaFeed feed,
    ConfirmationGate confirmations, ReplicaTables tables, BackupPauses pauses) : ReplicaComponent
{
    private const string NoLeader =
        "There is no leader to confirm that this replica is up to date. If a majority is lost, back up this replica's whole log by "
        + "turning off BackupOptions.RequireLeader.";
    private const string NoReceipts =
        "Group {0}: a backup's pause has ended before the last commands had receipts, so a restore cannot check their results. If that "
        + "recurs, raise backup.max-pause, which is {1} s.";
    private const string LeaderChanged = "The leader changed while the backup was started.";

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly BackupPins _pins = new(incarnation, snapshots, feed, tables);

    private BackupPart EmptyPart => new(default, default, _host.Address, 0);

    public override void Register(ComponentRoutes routes) => routes.On<ReadBackup>(Read);

    private void Read(ReadBackup request)
    {
        var requester = _host.Sender;
        switch (request.Step)
        {
            case BackupStep.Prepare:
                Prepare(request, requester);
                break;
            case BackupStep.Pause:
                Pause(request, requester);
                break;
            case BackupStep.Cut:
                CutAfterReceipts(request, requester);
                break;
            case BackupStep.Renew:
                if (_pins.OfCaller(request.Id) is { } renewed)
                    _pins.Renew(renewed);
                requester.Tell(EmptyPart, _host.Me);
                break;
            case BackupStep.Release:
                pauses.End(request.Id);
                if (_pins.OfCaller(request.Id) is { } released)
                    _pins.Remove(released);
                requester.Tell(EmptyPart, _host.Me);
                break;
            case BackupStep.Read when incarnation.IsWitness:
                requester.Tell(Refusal($"{_host.Settings.NodeName} is a witness: it has no state."), _host.Me);
                break;
            case BackupStep.Read when request.Cursor.IsEmpty:
                // The backup covers every command that was acknowledged before the request, and their receipts.
                requests.Queries.WhenCurrent(current => confirmations.WhenConfirmed(current, index =>
                    requester.Tell(index is { } last ? Start(request, last) : Refusal(NoLeader) with { IsRetryable = true }, _host.Me)));
                break;
            case BackupStep.Read when request.Cursor.Span.SequenceEqual(BackupCursor.StartFromLocalState.Span):
                StartWithoutLeader(request, requester);
                break;
            default:
                Continue(request, requester);
                break;
        }
    }

    private static AdministrationDone Refusal(string why) => new(false, false, why, null);

    /// <summary>Asks the caller to retry at this replica. Without an address, the caller would conclude that there is no leader.</summary>
    private AdministrationDone Deferral(string why) => new(false, false, why, _host.Address) { IsRetryable = true };

    private bool LeadsIn(long term) => incarnation.Role == RoleKind.Leader && incarnation.Core.Term.Value == term;

    private ISmrMessage Start(ReadBackup request, LogIndex last)
    {
        if (_pins.OfCaller(request.Id) is { } repeated)
            return repeated.FirstPart(_host.Address);
        if (_pins.Obstacle(request.WithEvents) is { } obstacle)
            return Deferral(obstacle);
        return Served(_pins.Add(request, last), static (pin, address) => pin.FirstPart(address));
    }

    /// <summary>
    /// Backs up the whole stored log. The commit index is not stored and reaches followers late, so acknowledged commands may follow it.
    /// </summary>
    private void StartWithoutLeader(ReadBackup request, IActorRef requester)
    {
        var (core, answer) = (incarnation.Core, Start(request, incarnation.Core.LastEntry.Index));
        if (answer is BackupPart)
        {
            _host.Log.Warning(
                "Group {0} has no leader, so the backup holds this replica's whole log, up to index {1} of term {2}. Entries after index " +
                "{3} may not have been committed, and commands that this replica never received are missing.",
                _host.Settings.Name, core.LastEntry.Index, core.LastEntry.Term, core.CommitIndex);
        }

        requester.Tell(answer, _host.Me);
    }

    /// <summary>A confirmed read shows that the leader has committed an entry of its term, so its commit index is complete.</summary>
    private void Prepare(ReadBackup request, IActorRef requester)
    {
        var term = incarnation.Core.Term.Value;
        if (!LeadsIn(term))
        {
            requester.Tell(Redirect(), _host.Me);
            return;
        }

        requests.Queries.WhenCurrent(index => requester.Tell(
            index is null || !LeadsIn(term) ? Redirect()
            : _pins.Obstacle(request.WithEvents) is { } obstacle ? Deferral(obstacle)
            : EmptyPart with { Token = term },
            _host.Me));

        AdministrationDone Redirect() => new(
            false, false, "It has no leader. Make sure that a majority of its members are running.", incarnation.Leader?.Leader)
        { IsRetryable = true };
    }

    private void Pause(ReadBackup request, IActorRef requester)
    {
        var refusal = !LeadsIn(request.Token) ? LeaderChanged
            : _pins.OfCaller(request.Id) is not null ? "The request is a late duplicate."
            : null;
        var limit = _host.Settings.Backup.MaxPause;
        requester.Tell(refusal is null ? EmptyPart with { Token = pauses.Start(request.Id, limit) } : Refusal(refusal), _host.Me);
    }

    /// <summary>
    /// Prolongs the pause until the logged commands have receipts, with which a restore checks their results. Decisions need none. At the
    /// pause's limit the cut is made without them, so that a slow handler prevents no backup.
    /// </summary>
    private void CutAfterReceipts(ReadBackup request, IActorRef requester)
    {
        if (requests.Switch.IsOn || _host.Settings.DigestIntervalEntries == 0 || !pauses.IsInForce(request.Id, request.Token))
        {
            Cut(request, requester);
            return;
        }

        var isConfirmed = false;
        pauses.BeforeEnd(request.Id, () =>
        {
            if (!isConfirmed)
                _host.Log.Warning(NoReceipts, _host.Settings.Name, _host.Settings.Backup.MaxPause.TotalSeconds);
            Cut(request, requester);
        });
        confirmations.WhenConfirmed(incarnation.Core.LastEntry.Index, index =>
        {
            isConfirmed = index is not null;
            pauses.End(request.Id);
        });
    }

    /// <summary>
    /// The caller asks for the cut after all shards have paused. Every command up to the commit index was admitted before that moment.
    /// Every command that was acknowledged before it is included, unless a newer leader existed, which the confirmed read excludes.
    /// </summary>
    private void Cut(ReadBackup request, IActorRef requester)
    {
        var pin = _pins.OfCaller(request.Id);
        var refusal = pin is not null ? null
            : !pauses.IsInForce(request.Id, request.Token)
                ? "Its pause ended before all shards had paused, because its leader changed or backup.max-pause is too short."
                : _pins.Obstacle(request.WithEvents);
        if (refusal is null)
            pin ??= _pins.Add(request, incarnation.Core.CommitIndex);
        pauses.End(request.Id);
        if (pin is null)
        {
            requester.Tell(Refusal(refusal!), _host.Me);
            return;
        }

        requests.Queries.WhenCurrent(index => requester.Tell(
            index is not null && LeadsIn(pin.PinnedIn.Value) ? pin.FirstPart(_host.Address) : Refusal(LeaderChanged), _host.Me));
    }

    private void Continue(ReadBackup request, IActorRef requester)
    {
        if (BackupCursor.TryDecode(request.Cursor) is not { } cursor || _pins.Find(cursor.Pin) is not { } pin || !pin.Has(cursor))
        {
            requester.Tell(
                Refusal("The replica has restarted, or the caller was silent for longer than backup.pin-timeout. Start the backup again."),
                _host.Me);
            return;
        }

        if (TableMarker.Is(pin.Header.Snapshot) && !request.WithTables)
        {
            requester.Tell(Refusal("The group keeps its state on disk, which the caller's version cannot back up. Upgrade it."), _host.Me);
            return;
        }

        _pins.Renew(pin);
        var (address, maxBytes) = (_host.Address, _host.Settings.SnapshotChunkBytes);
        if (cursor.Stage == BackupStage.Log)
        {
            requester.Tell(Served(pin, (_, _) => pin.LogPart(cursor, maxBytes, address)), _host.Me);
        }
        else if (cursor.Stage == BackupStage.Snapshot)
        {
            Fetch(store, new ReadSnapshot(pin.Header.Snapshot, cursor.Item) { IsPinned = true }, requester, reply => reply switch
            {
                SnapshotRead { IsLast: true } read => pin.Part(read.Bytes, new BackupCursor(pin.Number, BackupStage.Log), address),
                SnapshotRead read => pin.Part(read.Bytes, cursor with { Item = cursor.Item + 1 }, address),
                SnapshotUnreadable unreadable => Refusal($"The replica cannot read its snapshot: {unreadable.Failure.Reason}"),
                _ => throw new InvalidOperationException($"The snapshot store sent the unexpected reply {reply}."),
            });
        }
        else if (cursor.Stage == BackupStage.Tables)
        {
            Fetch(tables.Actor, new ReadPinnedTables(pin.Number, cursor.Item), requester, reply => reply switch
            {
                PinnedTablesRead { IsLast: true } read => new BackupPart(read.Bytes, default, address, pin.Header.Last.Value),
                PinnedTablesRead { Bytes.IsEmpty: false } read => pin.Part(read.Bytes, cursor with { Item = cursor.Item + 1 }, address),
                _ => Refusal("The replica has replaced its tables. Start the backup again."),
            });
        }
        else
        {
            var chunk = pin.Chunks[cursor.Item];
            var missing = Deferral(
                $"The events {chunk.First} to {chunk.Last} are missing on {_host.Settings.NodeName}. Try again when that node has fetched "
                + $"them from another member. If no member has them, leave them out by setting BackupOptions.WithoutEvents.");
            Fetch(feed.Actor, new ReadChunk(chunk), requester, reply =>
                reply is ChunkRead { Events.IsEmpty: false } read ? pin.EventsPart(cursor, read.Events, maxBytes, address) : missing);
        }
    }

    /// <summary>A caller of version 1.0.0 never releases its pin, so the pin ends with the last part where that is known here.</summary>
    private BackupPart Served(BackupPin pin, Func<BackupPin, string, BackupPart> read)
    {
        var part = read(pin, _host.Address);
        if (pin.Caller == 0 && part.Next.IsEmpty)
            _pins.Remove(pin);
        return part;
    }

    private void Fetch(IActorRef source, object request, IActorRef requester, Func<object, ISmrMessage> toAnswer) =>
        _host.Context.ActorOnSameDispatcher(Props.Create(() => new PartReader(source, request, requester, toAnswer)));

    /// <summary>Fetches one part from the snapshot store or the feed, and answers the caller.</summary>
    private sealed class PartReader(IActorRef source, object request, IActorRef requester, Func<object, ISmrMessage> toAnswer)
        : UntypedActor
    {
        protected override void PreStart() => source.Tell(request, Self);

        protected override void OnReceive(object message)
        {
            requester.Tell(toAnswer(message), Context.Parent);
            Context.Stop(Self);
        }
    }
}
