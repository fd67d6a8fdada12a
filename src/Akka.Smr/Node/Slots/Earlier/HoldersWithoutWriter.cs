using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Node.Slots.Earlier;

/// <summary>
/// The rules for the holder of a <c>claim 1</c>, which version 2.0.0 writes if its plugins' connection strings differ. No later claim stops
/// that holder's writes. So its slot changes hands only when it has released it, or when its node has left the cluster.
/// </summary>
internal static class HoldersWithoutWriter
{
    /// <summary>Keeps a slot from expiring while such a holder may run.</summary>
    public static SlotView Protect(SlotView slot, SlotNodes nodes)
    {
        if (slot is not { IsExpired: true, Claim: { HasWriter: false, Address: var holder } } || holder == nodes.SelfAddress)
            return slot;
        var mayRun = !nodes.IsUp || nodes.WithRole().Contains(holder);
        return mayRun ? slot with { IsExpired = false } : slot;
    }

    /// <summary>Describes the slot that a spare waits for; null for none.</summary>
    public static string? DescribeWait(IEnumerable<SlotView> slots) =>
        slots.FirstOrDefault(static slot => slot is { Claim.HasWriter: false, IsVacant: false } && slot.UnchangedFor >= SlotExpiry.Timeout)
            is { } silent
            ? $"Slot {silent.Slot} is not renewed, but its holder {silent.Holder} runs an earlier version that could still write. This "
                + "node takes the slot when that node has left the cluster. Stop it if this lasts."
            : null;
}
