using Akka.Actor;

namespace Akka.Smr.Model.Settings;

/// <summary>The fenced storage of a slot, for its member's replicas. Every successor sees each write that it acknowledges.</summary>
internal interface ISlotAccess
{
    /// <summary>The <c>SlotFence</c>, for answers that use no storage.</summary>
    IActorRef Fence { get; }

    /// <summary>The fingerprint of all slots' newest claims in the fence's last check that has passed; zero for none.</summary>
    ulong Claims { get; }

    IActorRef Journal { get; }

    IActorRef SnapshotStore { get; }

    /// <summary>True once all requests go to the slot's writer, which also notices a database that has lost writes.</summary>
    bool HasWriter { get; }

    /// <summary>
    /// The number of failovers that may have lost writes of this member. A storage id from before the last must not vote.
    /// </summary>
    long Losses { get; }
}
