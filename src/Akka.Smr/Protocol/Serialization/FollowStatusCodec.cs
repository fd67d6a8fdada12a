namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the part of a replica's status that describes how its members follow the cluster.</summary>
internal static class FollowStatusCodec
{
    public static Proto.FollowReport? Write(FollowStatus? status) => status is null ? null : new()
    {
        Mode = (uint)status.Mode,
        Size = status.Size,
        IsLeaving = status.IsLeaving,
        IsOfRegion = status.IsOfRegion,
        Slots =
        {
            status.Slots.Select(
                static slot => new Proto.SlotReport { Number = slot.Number, Member = slot.Member ?? "", Holder = slot.Holder ?? "" }),
        },
        Spares = { status.Spares },
        Move = status.Move ?? "",
        Failover = status.Failover ?? "",
    };

    public static FollowStatus? Read(Proto.FollowReport? message) => message is null ? null : new(ModeOf(message.Mode), message.Size)
    {
        IsLeaving = message.IsLeaving,
        IsOfRegion = message.IsOfRegion,
        Slots = [.. message.Slots.Select(static slot => new SlotStatus(slot.Number, NullIfEmpty(slot.Member), NullIfEmpty(slot.Holder)))],
        Spares = [.. message.Spares],
        Move = NullIfEmpty(message.Move),
        Failover = NullIfEmpty(message.Failover),
    };

    private static FollowMode ModeOf(uint mode) => mode <= (uint)FollowMode.Moves ? (FollowMode)mode : FollowMode.None;

    private static string? NullIfEmpty(string text) => text.Length > 0 ? text : null;
}
