using System.Runtime.InteropServices;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Clients;

/// <summary>
/// The proxy's side of the order of commands. It links the pending commands of each lane, and stamps every attempt with its predecessor.
/// The group's <see cref="SenderTable"/> enforces the order.
/// </summary>
internal sealed class CommandOrder(long sender)
{
    // The newest pending command of each lane.
    private readonly Dictionary<uint, PendingRequest> _newest = [];

    /// <inheritdoc cref="OrderStamp.Epoch" />
    public long Epoch { get; set; }

    /// <summary>Returns the lane of an entity. Entities with the same hash share their order, which only costs time.</summary>
    public static uint LaneOf(string entity) => Fnv.Hash32(entity);

    /// <summary>Appends a request to a lane. Requests must be added in the order of their arrival.</summary>
    public void Add(PendingRequest request, uint lane)
    {
        ref var newest = ref CollectionsMarshal.GetValueRefOrAddDefault(_newest, lane, out _);
        (request.Lane, request.Previous) = (lane, newest);
        newest?.Next = request;
        newest = request;
    }

    /// <summary>Takes a request out of its lane, if it has one.</summary>
    public void Remove(PendingRequest request)
    {
        if (request.Lane is not { } lane)
            return;
        request.Previous?.Next = request.Next;
        if (request.Next is { } next)
            next.Previous = request.Previous;
        else if (request.Previous is { } previous)
            _newest[lane] = previous;
        else
            _newest.Remove(lane);
        (request.Lane, request.Previous, request.Next) = (null, null, null);
    }

    /// <summary>Gives the current epoch to the requests that are about to be sent, unless they must keep theirs.</summary>
    public void RenewEpochs(List<PendingRequest> batch)
    {
        foreach (var request in batch)
        {
            if (!request.KeepsEpoch)
                request.Epoch = Epoch;
        }
    }

    /// <summary>Returns the stamp for an attempt, given the oldest of all pending requests.</summary>
    public OrderStamp StampOf(PendingRequest request, PendingRequest oldest) => request.Lane is { } lane
        ? new OrderStamp(sender, lane, request.Arrival, request.Previous?.Arrival ?? 0, oldest.Arrival - 1, request.Epoch)
        : default;
}
