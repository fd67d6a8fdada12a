using System.Globalization;

namespace Akka.Smr.Storage.Slots;

/// <summary>A node that wants a slot.</summary>
/// <param name="Owner">The name of the group or region.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Process">See <see cref="SlotClaim.Process"/>.</param>
/// <param name="Name">Its <c>node-name</c>, or else its host and port.</param>
internal sealed record Claimant(string Owner, string Address, long Process, string Name)
{
    /// <summary>True if <see cref="Name"/> was configured.</summary>
    public bool IsNamed { get; init; }

    /// <summary>True once another process has taken a slot from it. Two running nodes may then have the same address.</summary>
    public bool HasLostSlot { get; init; }
}

/// <summary>The next step of a node without a slot. With neither a claim nor an obstacle, it is a spare.</summary>
/// <param name="Slot">The slot's number; zero without a claim.</param>
/// <param name="Claim">The claim to write, or the stored one that the node is to use.</param>
internal readonly record struct SlotChoice(int Slot, SlotClaim? Claim)
{
    /// <summary>True if the claim is the latest row of its slot already.</summary>
    public bool IsStored { get; init; }

    /// <summary>The reason why the node takes no slot although it is needed, with the remedy.</summary>
    public string? Obstacle { get; init; }
}

/// <summary>Chooses the slot that a node claims. It is a pure function.</summary>
/// <remarks>
/// No two slots may guard one member. So a slot keeps the member of its first claim, and unused slots are claimed in order: the first
/// claimant of a slot has read the members of all earlier ones.
/// </remarks>
internal static class SlotRules
{
    /// <param name="node">The node.</param>
    /// <param name="slots">All slots, in order.</param>
    /// <param name="owners">The members that have data in the database. It matters only while a slot is unused.</param>
    /// <param name="choice">Any number that is not negative. It spreads claimants over the vacant slots.</param>
    public static SlotChoice Choose(Claimant node, IReadOnlyList<SlotView> slots, IReadOnlyList<string> owners, int choice)
    {
        // The outcome of a write may be unknown, so only a read shows that a claim has succeeded.
        if (slots.FirstOrDefault(slot => slot.Claim?.Process == node.Process && !slot.IsReleased) is { } own)
            return new SlotChoice(own.Slot, own.Claim) { IsStored = true };

        // An outdated node cannot read a claim with a writer, and could then never take a slot again.
        var outdated = slots.Where(slot => slot.HasOutdatedHolder && !IsFree(slot)).ToList();
        if (outdated.Count > 0)
            return new SlotChoice { Obstacle = DescribeOutdated(outdated) };

        var ofName = slots.FirstOrDefault(slot => slot.Claim?.Member == node.Name);
        if (ofName is not null && node.IsNamed)
            return IsFree(ofName) ? Take(ofName, node.Name) : default;

        // A member from before the opt-in runs without a fence until it has restarted, so only that member may claim its name.
        var unused = slots.Where(static slot => slot.Claim is null).ToList();
        if (ofName is null && unused.Count > 0 && (node.IsNamed || owners.Contains(node.Name)))
            return Take(unused[0], node.Name);

        var free = slots.Where(IsFree).ToList();
        if (free.Count > 0)
        {
            var vacant = free.Find(slot => slot.Claim!.Address == node.Address) ?? free[choice % free.Count];
            return Take(vacant, vacant.Claim!.Member);
        }

        var taken = slots.Select(static slot => slot.Claim?.Member).OfType<string>().ToList();
        var awaited = owners.Except(taken).ToList();
        return unused.Count == 0 ? default
            : unused.Count > awaited.Count ? Take(unused[0], NewName(node.Owner, unused[0].Slot, [.. taken, .. owners]))
            : new SlotChoice { Obstacle = DescribeReservation(awaited) };

        // A node has one process at a time, so an earlier claim from this address is that of a process that has ended.
        bool IsFree(SlotView slot) => slot.IsVacant || (slot.Claim?.Address == node.Address && !node.HasLostSlot);

        SlotChoice Take(SlotView slot, string member) =>
            new(slot.Slot, new SlotClaim((slot.Claim?.Number ?? 0) + 1, member, node.Address, node.Process));
    }

    private static string NewName(string owner, int slot, List<string> taken) => Enumerable.Range(slot, taken.Count + 1)
        .Select(number => string.Create(CultureInfo.InvariantCulture, $"{owner}-{number}")).First(name => !taken.Contains(name));

    /// <summary>Names only the holders that were seen to run. After a full stop, the others just expire.</summary>
    private static string? DescribeOutdated(List<SlotView> slots) => slots.FindAll(static slot => slot.IsActive) is [_, ..] running
        ? FeatureLevels.DescribeOutdated(string.Join(", ", running.Select(static slot => slot.Holder)))
        : null;

    private static string DescribeReservation(List<string> awaited) =>
        $"The unused slots are kept for {string.Join(", ", awaited)}, whose data is from before follow-cluster was turned on. Restart "
        + "each of those members once with follow-cluster, and with its name as akka.smr.node-name. If they are no members any more, "
        + "give this node any new akka.smr.node-name instead.";
}
