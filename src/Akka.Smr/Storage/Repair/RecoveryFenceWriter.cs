using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Repair;

/// <summary>Stores a <see cref="Salvage.RecoveryFenceEpoch"/> with the storage id, because a corrupt journal takes no record.</summary>
internal sealed class RecoveryFenceWriter(GroupSettings settings, Salvage fenced) : StorageProcedure(settings)
{
    public static Props Props(GroupSettings settings, Salvage fenced) =>
        Actor.Props.Create(() => new RecoveryFenceWriter(settings, fenced));

    protected override ILocalMessage ResultOf(string? failure) => failure is null ? fenced : new RepairStepFailed(failure);

    protected override IEnumerable<Action> Steps()
    {
        var identity = StorageIdActor.EventOf(Settings, fenced.Self!.Value, fenced.Replacement, fenced.RecoveryFenceEpoch);
        return ReplaceEvents(JournalIds.Identity(Settings), identity);
    }
}
