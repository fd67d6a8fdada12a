using Akka.Actor;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Durability;

/// <summary>Lets the state machine continue its snapshot at the <see cref="SnapshotPace"/>, or at once if it is awaited.</summary>
internal sealed class SnapshotPacer(IReplicaIncarnation incarnation, IActorRef store, IActorRef machine)
{
    private const int JoinedBytes = 512 * 1024;

    private readonly ReplicaContext _host = incarnation.Host;
    private EntryId _id;

    // Null on a member that no quorum includes, such as a learner or a standby's replica.
    private SnapshotPace? _pace;

    private RaftReplica Core => incarnation.Core;

    private ReplicaTimer Timer => field ??= new(incarnation, Continue);

    /// <summary>
    /// True if pieces are joined. In the embedded store, each costs a file and two flushes, which delay those of the journal. Other stores
    /// may limit the size of a record.
    /// </summary>
    private bool JoinsPieces => _host.Context.System.Settings.Config.GetString($"{_host.Settings.SnapshotPluginId}.class")
        is PluginInstances.EmbeddedSnapshotStore;

    /// <summary>Tells the store to expect a snapshot.</summary>
    public void Begin(SnapshotMeta snapshot)
    {
        Timer.Cancel();
        var voters = (Core.Configuration?.Members.ToArray() ?? []).Where(static member => member.IsVoter).ToList();
        var rank = voters.FindIndex(member => member.Identity == incarnation.Self);
        _id = snapshot.Id;
        var limits = _host.Settings.Raft with { SnapshotAfterBytes = Core.SnapshotAfterBytes, MaxLogBytes = Core.MaxLogBytes };
        _pace = rank < 0 ? null : new SnapshotPace(limits, rank, voters.Count, Core.SnapshotBytes, Sample());
        var unpacedBytes = SnapshotPace.UnpacedBytes(Core.SnapshotBytes);
        store.Tell(new BeginSnapshot(snapshot) { UnpacedBytes = unpacedBytes, JoinedBytes = JoinsPieces ? JoinedBytes : 0 }, _host.Me);
    }

    /// <param name="progress">The store's report.</param>
    /// <param name="waited">The time for which a caller has waited for a snapshot; zero if there is no caller.</param>
    public void OnProgress(SnapshotProgressed progress, TimeSpan waited)
    {
        if (progress.Id != _id)
            return;
        if (!Core.IsSnapshotAwaited && _pace?.DelayAfter(progress.Length, Sample(), waited) is { Ticks: > 0 } delay)
            Timer.Start(delay);
        else
            Continue();
    }

    private void Continue() => machine.Tell(new SnapshotAppended(_id), store);

    private LogSample Sample()
    {
        var last = Core.LastEntry.Index;
        return new LogSample(_host.PreciseClock, new TimeSpan(Core.ClusterTimeTicksAt(last) ?? 0), last.Value, Core.LogBytes);
    }
}
