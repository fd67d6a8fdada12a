using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Speculation;

namespace Akka.Smr.Replicas.Requests;

/// <summary>Gives the state machine the log's entries before their commit, while its <see cref="Speculator"/> wants them.</summary>
internal sealed class AppendedEntryFeed(IReplicaIncarnation incarnation, IActorRef machine) : ReplicaComponent
{
    private EntryId _sent;
    private bool _isWanted;

    public override void Register(ComponentRoutes routes) => routes.From<SpeculationWanted>(machine, wanted => _isWanted = wanted.IsWanted);

    /// <summary>Called after each step of the core.</summary>
    public void Check()
    {
        var core = incarnation.Core;
        if (!_isWanted || core.LastEntry == _sent)
            return;

        // If the last entry that was sent has been replaced, any unapplied entry before it may have been replaced too.
        var after = core.IdAt(_sent.Index) == _sent ? LogIndex.Max(_sent.Index, core.AppliedIndex) : core.AppliedIndex;
        var limit = new LogIndex(core.AppliedIndex.Value + incarnation.Host.Settings.Raft.MaxUncommittedEntries);
        if (core.Read(after.Next, limit, int.MaxValue) is not { IsEmpty: false } entries)
            return;
        _sent = entries.Span[^1].Id;
        machine.Tell(new EntriesAppended(entries), incarnation.Host.Me);
    }
}
