using Akka.Actor;

namespace Akka.Smr.Storage.Scrubbing;

/// <summary>Checks one part of a replica's storage, inside the <see cref="ScrubActor"/>.</summary>
internal abstract class PartCheck(StorageParts part)
{
    public StorageParts Part => part;

    /// <summary>Starts the next read. The actor then gets exactly one <see cref="ScrubStep"/>.</summary>
    public abstract void ReadNext();
}

/// <summary>Leaves the check to the actor that changes the part, so that no change is mistaken for corruption.</summary>
internal sealed class DelegatedCheck(StorageParts part, IActorRef owner, IActorRef scrub) : PartCheck(part)
{
    private bool _hasStarted;

    public override void ReadNext()
    {
        owner.Tell(new ScrubNext(IsFirst: !_hasStarted), scrub);
        _hasStarted = true;
    }
}

/// <summary>Checks a part that needs only one read.</summary>
internal sealed class SingleCheck(StorageParts part, ConfirmedReads reads, CheckedRead read, IActorRef scrub) : PartCheck(part)
{
    public override void ReadNext() => reads.Run(
        read, defect => scrub.Tell(new ScrubStep(0) { Defect = defect is null ? null : new StorageDefect(Part, defect) }, scrub));
}
