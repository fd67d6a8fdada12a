using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.Replicas.Backups;

/// <summary>
/// Serves backups of the group, part by part, from this replica's snapshot, log and events. The group keeps running meanwhile. See
/// <see cref="BackupStep"/> for the requests.
/// </summary>
internal sealed class BackupHandler(
    IReplicaIncarnation incarnation, IActorRef store, ReplicaSnapshots snapshots, QueryHandler queries, ReplicaFeed feed,
    ConfirmationGate confirmations, ReplicaTables tables, LeaderCuts cuts, LogRetention retention) : ReplicaComponent
{
    private const string NoLeader =
        "There is no leader to confirm that this replica is up to date. If a majority is lost, back up this replica's whole log by "
        + "turning off BackupOptions.RequireLeader.";
    private const string LeaderChanged = "The leader changed while the backup was started.";

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly BackupPins _pins = new(incarnation, snapshots, feed, tables);
    private readonly ServedSegments _served = new();

    private BackupPart EmptyPart => new(default, default, _host.Address, 0);

    public override void Register(ComponentRoutes routes) => routes.On<ReadBackup>(Read);

    private void Read(ReadBackup request)
    {
        var requester = _host.Sender;
        switch (request.Step)
        {
            case BackupStep.Prepare or BackupStep.Read when request is { Cursor.IsEmpty: true, Archived: null } && _host.LacksSiteLease:
                // The other site may have acknowledged later commands. An archive claims no such thing, and needs this site's last ones.
                requester.Tell(Refusal(SiteLease.Missing) with { IsRetryable = true }, _host.Me);
                break;
            case BackupStep.Prepare:
                Prepare(request, requester);
                break;
            case BackupStep.Pause:
                Pause(request, requester);
                break;
            case BackupStep.Cut:
                Cut(request, requester);
                break;
            case BackupStep.Renew:
                if (_pins.OfCaller(request.Id) is { } renewed)
                    _pins.Renew(renewed);
                if (request.Archived is { } end && end.Group == incarnation.Core.Group)
                    OnArchiveCut(end, end.Last.Index);
                requester.Tell(EmptyPart, _host.Me);
                break;
            case BackupStep.Release:
                cuts.Abort(request.Id);
                if (_pins.OfCaller(request.Id) is { } released)
                    _pins.Remove(released);
                requester.Tell(EmptyPart, _host.Me);
                break;
            case BackupStep.Read when incarnation.IsWitness:
                requester.Tell(Refusal($"{_host.Settings.NodeName} is a witness: it has no state."), _host.Me);
                break;
            case BackupStep.Read when _host.IsRefilling:
                requester.Tell(Refusal($"{_host.Settings.NodeName} lacks data until its repair ends. Use another node."), _host.Me);
                break;
            case BackupStep.Read when request.Cursor.IsEmpty:
                // The backup covers every command that was acknowledged before the request. Their receipts are within its log.
                queries.WhenCurrent(current => confirmations.WhenConfirmed(current, index => StartConfirmed(request, requester, index)));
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

    private void StartConfirmed(ReadBackup request, IActorRef requester, LogIndex? index)
    {
        var answer = index is { } last ? Start(request, last) : Refusal(NoLeader) with { IsRetryable = true };
        if (answer is not BackupPart || _pins.OfCaller(request.Id) is not { Receipts: null } pin)
        {
            requester.Tell(answer, _host.Me);
            return;
        }

        var failure = Deferral("This replica's state has diverged or was replaced while the backup was started. Try again.");
        confirmations.CollectReceipts(pin.Header.Last, receipts => requester.Tell(Complete(pin, receipts, failure), _host.Me));
    }

    /// <summary>Adds the receipts to a pin and returns its first part. Without receipts, the pin is given up.</summary>
    private ISmrMessage Complete(BackupPin pin, Entry[]? receipts, AdministrationDone failure)
    {
        if ((pin.Receipts ??= receipts) is not null)
            return pin.FirstPart(_host.Address);
        _pins.Remove(pin);
        return failure;
    }

    private ISmrMessage Start(ReadBackup request, LogIndex last)
    {
        if (_pins.OfCaller(request.Id) is { } repeated)
            return repeated.FirstPart(_host.Address);
        if (_pins.Obstacle(request.WithEvents) is { } obstacle)
            return Deferral(obstacle);
        return _pins.Add(request, last).FirstPart(_host.Address);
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

    /// <summary>A backup has few attempts, so a confirmed read keeps it from spending them on a deposed leader.</summary>
    private void Prepare(ReadBackup request, IActorRef requester)
    {
        var term = incarnation.Core.Term.Value;
        if (incarnation.Role != RoleKind.Leader)
        {
            requester.Tell(Redirect(), _host.Me);
            return;
        }

        queries.WhenCurrent(index => requester.Tell(
            index is null || !cuts.IsReadyIn(term) ? Redirect()
            : _pins.Obstacle(request.WithEvents) is { } obstacle ? Deferral(obstacle)
            : _pins.IsCopiedByOther(request) ? Refusal("Another node is copying its state to the archive.")
            : request.Archived is not { } end ? EmptyPart with { Token = term }
            : Identify(end, index.Value),
            _host.Me));

        BackupPart Identify(ArchivePosition end, LogIndex index) => EmptyPart with
        {
            Token = term,
            Index = index.Value,
            Group = incarnation.Core.Group,
            HasServed = _served.Contains(end),
            Ancestry = request.Id == 0 ? _pins.Ancestry.Encode() : null,
        };

        AdministrationDone Redirect() => new(
            false, false, "It has no leader. Make sure that a majority of its members are running.", incarnation.Leader?.Leader)
        { IsRetryable = true };
    }

    private void Pause(ReadBackup request, IActorRef requester) => requester.Tell(
        _pins.OfCaller(request.Id) is not null ? Refusal("The request is a late duplicate.")
        : cuts.IsReadyIn(request.Token) && cuts.Pause(request.Id, _host.Settings.Backup.MaxPause) is { } pause
            ? EmptyPart with { Token = pause }
        : Refusal(LeaderChanged),
        _host.Me);

    private void Cut(ReadBackup request, IActorRef requester)
    {
        const string PauseEnded =
            "Its pause ended before all shards had paused, because its leader changed or backup.max-pause is too short.";
        if (request.Archived is { IsFinal: true })
            ArchiveContext.Of(_host.Context.System).OnFinalCut();
        var (repeated, last) = (_pins.OfCaller(request.Id), cuts.Fix(request.Id, request.Token));
        if (repeated is null && (last is null ? PauseEnded : _pins.Obstacle(request.WithEvents)) is { } refusal)
        {
            requester.Tell(Refusal(refusal), _host.Me);
            return;
        }

        if ((repeated ?? Pin(request, last!.Value.Index)) is not { } pin)
        {
            requester.Tell(Refusal("Changed results were accepted, and no snapshot has them yet. Take a snapshot."), _host.Me);
            return;
        }

        cuts.Confirm(
            new EntryId(pin.Header.Last, pin.PinnedIn),
            receipts => requester.Tell(Complete(pin, receipts, Refusal(LeaderChanged)), _host.Me));
    }

    private BackupPin? Pin(ReadBackup request, LogIndex last)
    {
        if (request.Archived is not { } end)
            return _pins.Add(request, last);
        var pin = _pins.AddForArchive(request, end, last);
        if (pin is not null)
            OnArchiveCut(end, pin.IsIncrement ? end.Last.Index : last);
        return pin;
    }

    private void OnArchiveCut(ArchivePosition end, LogIndex keepAfter)
    {
        _served.Add(end);
        retention.KeepForArchive(end.Archive, keepAfter);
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
        if (cursor.Stage is BackupStage.Log or BackupStage.Receipts)
        {
            requester.Tell(pin.LogPart(cursor, maxBytes, address), _host.Me);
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
