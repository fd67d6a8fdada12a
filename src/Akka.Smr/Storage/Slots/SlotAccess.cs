using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Storage.Slots;

/// <summary>Gives a member's replicas the writer and the fence of one claim.</summary>
internal sealed class SlotAccess(WriterPlugin writer, IActorRef fence, NewestClaims claims, long losses) : ISlotAccess
{
    public IActorRef Fence => fence;

    public ulong Claims => claims.Fingerprint;

    public IActorRef Storage => writer;

    public long Losses => losses;
}
