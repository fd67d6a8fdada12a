using Akka.Actor;

namespace Akka.Smr.Model.Settings;

/// <summary>The fenced storage of a slot, for its member's replicas. Every successor sees each write that it acknowledges.</summary>
internal interface ISlotAccess
{
    /// <summary>The <c>SlotFence</c>, for answers that use no storage.</summary>
    IActorRef Fence { get; }

    /// <summary>The fingerprint of all slots' newest claims in the fence's last check that has passed; zero for none.</summary>
    ulong Claims { get; }

    /// <summary>The slot's writer, which takes the requests to a journal and to a snapshot store.</summary>
    IActorRef Storage { get; }

    /// <summary>
    /// The number of failovers that may have lost writes of this member. A storage id from before the last must not vote.
    /// </summary>
    long Losses { get; }
}
