using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Carries aggregates that cannot be serialized whole into the next version, which may correct their state.</content>
internal sealed partial class ShardActor
{
    /// <summary>Takes over such aggregates from the previous version as objects. All others follow serialized, or stay on disk.</summary>
    private void UpgradeLossyAggregates(StateMachineBase previous)
    {
        var old = (ShardActor)previous;

        // The loss policy depends on the ownership, and adding an aggregate may passivate another.
        _slices.Restore(old._slices.Ownership);
        if (old._store.Rows is not null)
        {
            _store.UpgradeFrom(old._store, state => _definition.Upgrade!.Convert(StateCopy.Of(state)));
            ReportDisk();
            return;
        }

        _store.RowCodec.Records.ConvertsToSecondFormat = _api.MayHaveEarlierReplicas;
        foreach (var (id, stored) in old._store.View())
        {
            if (stored is not AggregateRecord record || !old._store.IsLossy(record))
                continue;
            _store.Put(id, record.Convert(state => _definition.Upgrade!.Convert(StateCopy.Of(state))));
            old._store.Remove(id);
        }
    }
}
