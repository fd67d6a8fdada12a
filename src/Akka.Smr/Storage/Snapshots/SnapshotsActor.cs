using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Compressing;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Cleanup;

namespace Akka.Smr.Storage.Snapshots;

/// <summary>
/// Manages a replica's snapshots: saves them piece by piece from the state machine, loads them back, sends them to peers, receives them
/// from peers, and deletes them. It only routes messages to the components that do this, and runs their timers. It never blocks.
/// </summary>
/// <remarks>
/// Writing: the state machine's <see cref="SnapshotTaker"/> produces the bytes and <see cref="SnapshotSaver"/> saves them, or
/// <see cref="SnapshotReceiver"/> receives them from a peer. Both use a <see cref="SnapshotWriter"/>. Reading: <see cref="SnapshotLoader"/>
/// serves the bytes to the state machine's <see cref="SnapshotRestorer"/>, and <see cref="SnapshotSender"/> sends them to a peer. Both use
/// a <see cref="SnapshotReader"/>.
/// </remarks>
internal sealed class SnapshotsActor : TimerActor
{
    /// <summary>
    /// The receive buffer holds the window of a sender with equal settings, plus one more window for its retransmissions.
    /// </summary>
    private const int WaitingWindows = 2;

    private readonly GroupSettings _settings;
    private readonly GroupId _group;
    private readonly Identity _self;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IActorRef _replica = Context.Parent;
    private readonly SnapshotStoreClient _store;
    private readonly SnapshotIds _ids;
    private readonly SnapshotCatalog _catalog;
    private readonly SnapshotLoader _loader;
    private readonly SnapshotLoader _pinnedLoader;
    private readonly SnapshotReceiver _receiver;
    private readonly SnapshotDeleter _deleter;
    private readonly Func<SnapshotName, SnapshotWriter> _newWriter;
    private readonly List<SnapshotSender> _senders = [];
    private SnapshotSaver? _saver;

    // A snapshot that was found corrupt when it was to be sent. A new snapshot may replace it under the same name.
    private TransferId? _damaged;

    /// <summary>Creates the actor. Throws when the snapshot store can't be started.</summary>
    public SnapshotsActor(GroupSettings settings, GroupId group, Identity self, SnapshotMeta? recovered, bool awaitsRecord)
    {
        (_settings, _group, _self) = (settings, group, self);
        _ids = new SnapshotIds(settings, self.Storage);
        _store = new SnapshotStoreClient(Context, settings);
        _catalog = new SnapshotCatalog(_store, _ids.List) { Rebuild = settings.Repair ? RebuildList : null, IsPaused = awaitsRecord };
        _deleter = new SnapshotDeleter(_store, _catalog, _ids, IsInUse)
        {
            Recovered = recovered is null ? null : SnapshotName.Of(recovered),
        };
        _loader = new SnapshotLoader(_store, _ids, settings.SnapshotChunkBytes, _deleter.Sweep);
        _pinnedLoader = new SnapshotLoader(_store, _ids, settings.SnapshotChunkBytes, static () => { });
        _newWriter = name => new SnapshotWriter(_store, _catalog, _deleter, _ids, name);
        _receiver = new SnapshotReceiver(
            group, self, _replica, _newWriter, (long)WaitingWindows * settings.SnapshotWindowChunks * settings.SnapshotChunkBytes,
            ScheduleReceiverRetry);
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Creates the props of a replica's snapshots actor. The replica must be its parent.</summary>
    /// <param name="settings">The group's settings.</param>
    /// <param name="group">The group's id.</param>
    /// <param name="self">The member.</param>
    /// <param name="recovered">The snapshot that the journal names.</param>
    /// <param name="awaitsRecord">True to change no snapshot before <see cref="FirstRecordWritten"/>.</param>
    public static Props Props(
        GroupSettings settings, GroupId group, Identity self, SnapshotMeta? recovered = null, bool awaitsRecord = false) =>
        Actor.Props.Create(() => new SnapshotsActor(settings, group, self, recovered, awaitsRecord));

    protected override void PreStart() => _deleter.Sweep();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case AppendSnapshot append:
                OnAppend(append);
                break;
            case FromPeer from:
                OnPeer(from.Peer, from.Message);
                break;
            case ReadSnapshot read:
                (read.IsPinned ? _pinnedLoader : _loader).Load(read, Sender);
                break;
            case SendingTick tick:
                OnSendingTick(tick.To);
                break;
            case BeginSnapshot begin:
                OnBegin(begin);
                break;
            case AbandonSnapshot abandon when _saver is { } saver && saver.Snapshot.Id == abandon.Id:
                saver.Fail(abandon.Reason);
                break;
            case AbandonSnapshot:
                break;
            case PeerMoved moved:
                _senders.Find(sender => sender.To == moved.Peer)?.OnPeerAt(moved.Address);
                break;
            case SendSnapshotTo request:
                OnSend(request);
                break;
            case CancelSnapshotTo cancel:
                Stop(_senders.Find(sender => sender.To == cancel.To && sender.Snapshot.Transfer == cancel.Transfer));
                break;
            case StageSnapshotFrom stage:
                _receiver.Expect(stage.Snapshot);
                break;
            case Signal.ResumeReceiving:
                _receiver.Resume();
                break;
            case AllowSnapshotReplacement corrupt:
                _damaged = corrupt.Transfer;
                break;
            case FirstRecordWritten:
                _catalog.IsPaused = false;
                break;
            case RewriteSnapshotList:
                _catalog.Rewrite();
                break;
            case ReportVerification:
                _loader.OnVerified = () => _replica.Tell(new SnapshotVerified());
                break;
            case PurgeFiles purge:
                _deleter.Purge(purge.Index, purge.Continue);
                break;
            case DeleteSnapshotsBelow delete:
                OnDeleteBelow(delete.Keep, delete.Spared);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void OnBegin(BeginSnapshot begin)
    {
        var snapshot = begin.Snapshot;
        _saver?.Abandon("another snapshot was started");
        if (_deleter.Keep is { } kept && SnapshotName.Of(kept) == SnapshotName.Of(snapshot) && kept.Transfer != _damaged)
        {
            _replica.Tell(new SnapshotNotStored(snapshot.Id, "the snapshot is already stored"));
            return;
        }

        _saver = new SnapshotSaver(begin, _newWriter(SnapshotName.Of(snapshot)), _replica);
        _saver.Begin();
    }

    private void OnAppend(AppendSnapshot append)
    {
        if (_saver is { HasEnded: false } saver && saver.Snapshot.Id == append.Id)
            saver.Append(append, Sender);
        else
            Sender.Tell(new SnapshotNotStored(append.Id, "no snapshot is being taken at that index"));
    }

    private void OnSend(SendSnapshotTo request)
    {
        Stop(_senders.Find(sender => sender.To == request.To));
        var sender = new SnapshotSender(request, _settings, _group, _self, _replica, MessageCompressor.Of(Context.System), Now, OnSent);
        _senders.Add(sender);
        StartTimer(sender);
        sender.Begin(_store, _ids);
    }

    private void OnSent(SnapshotSender sender, SnapshotReadFailure? failure)
    {
        if (failure is { IsCorrupt: true })
            _damaged = sender.Snapshot.Transfer;
        if (failure is not null)
            _log.Warning(
                "Group {0}: the snapshot at {1} was not sent to {2}: {3}",
                _settings.Name, sender.Snapshot.Id, sender.PeerName, failure.Reason);
        _replica.Tell(
            new SnapshotSent(sender.To.Member, sender.Snapshot.Transfer, failure is null) { IsDamaged = failure is { IsCorrupt: true } });
        Stop(sender);
    }

    private void OnSendingTick(Identity to)
    {
        var sender = _senders.Find(sender => sender.To == to);
        sender?.OnTick(Now);
        if (sender is not null && _senders.Contains(sender))
            StartTimer(sender);
    }

    private void StartTimer(SnapshotSender sender)
    {
        var delay = sender.Deadline - Now;
        Timers.StartSingleTimer(
            sender.To, new SendingTick(sender.To), delay > TimeSpan.FromMilliseconds(1) ? delay : TimeSpan.FromMilliseconds(1));
    }

    private void Stop(SnapshotSender? sender)
    {
        if (sender is null)
            return;
        sender.Stop();
        _senders.Remove(sender);
        Timers.Cancel(sender.To);
        _deleter.Sweep();
    }

    private void OnPeer(IActorRef peer, ISmrMessage message)
    {
        switch (message)
        {
            case SnapshotChunk chunk:
                _receiver.OnChunk(chunk, peer);
                break;
            case SnapshotChunkReceived received when received.Group == _group && received.To == _self:
                _senders.Find(sender => sender.To == received.From)?.OnReceived(received, Now);
                break;
            default:
                break;
        }
    }

    private void ScheduleReceiverRetry(string reason)
    {
        _log.Warning("Restarting the incoming transfer of {0}: {1}", _receiver.Expected, reason);
        Timers.StartSingleTimer(Signal.ResumeReceiving, _settings.JournalRestartInterval);
    }

    private void OnDeleteBelow(SnapshotMeta keep, IReadOnlyList<SnapshotName> spared)
    {
        if (_deleter.Keep is { } kept && kept.Id.Index > keep.Id.Index)
            return;
        (_deleter.Keep, _deleter.Spared) = (keep, spared);
        if (_saver is { } saver && _deleter.IsObsolete(SnapshotName.Of(saver.Snapshot)))
            saver.Fail("a newer snapshot has replaced it");
        if (_receiver.Expected is { } staged && _deleter.IsObsolete(SnapshotName.Of(staged)))
            _receiver.Forget();
        _deleter.Sweep();
    }

    /// <summary>A new replica and a witness have no list either, so a list counts as missing only if a snapshot is stored.</summary>
    private void RebuildList(StoreOutcome lost, Action<StoreOutcome> done)
    {
        List<SnapshotName> inUse = _deleter.Keep is { Length: > 0 } kept ? [SnapshotName.Of(kept), .. _deleter.Spared] : [];
        if (lost.IsCorrupt || inUse.Count > 0)
            new SnapshotListBuilder(_store, _ids, OnBuilt).Start(inUse);
        else
            done(lost);

        void OnBuilt(StoreOutcome built)
        {
            var isLost = lost.IsCorrupt || built.Found is SnapshotList { Snapshots.Count: > 0 };
            if (isLost)
                _replica.Tell(new SnapshotListRebuilt($"The list of snapshots is corrupt: {lost.Failure ?? "it is missing."}"));
            done(isLost || built.Failure is not null ? built : lost);
        }
    }

    private bool IsInUse(SnapshotName name) =>
        (_saver is { HasEnded: false } saver && SnapshotName.Of(saver.Snapshot) == name) ||
        (_loader.Snapshot is { } read && SnapshotName.Of(read) == name) ||
        (_receiver.Expected is { } wanted && SnapshotName.Of(wanted) == name) ||
        _senders.Exists(sender => SnapshotName.Of(sender.Snapshot) == name);

    private sealed record SendingTick(Identity To) : ILocalMessage;

    private enum Signal
    {
        ResumeReceiving,
    }
}
