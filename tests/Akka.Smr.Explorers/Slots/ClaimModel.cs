using Akka.Smr.Storage.Slots;

namespace Akka.Smr.Explorers.Slots;

/// <summary>
/// Three nodes that run <see cref="SlotRules"/> on three slots. A survey reads one slot at a time. Any slot may seem expired at any moment,
/// which covers all clocks, and a claim may be written arbitrarily late.
/// </summary>
/// <param name="names">The nodes' <c>node-name</c>; null for none.</param>
/// <param name="owners">The members from before the opt-in.</param>
internal sealed class ClaimModel(Three<string?> names, IReadOnlyList<string> owners)
{
    private const int Size = 3;

    /// <summary>Checks that no member is in two slots, that a slot keeps its member, and that a former member keeps its name.</summary>
    public int Explore() => StateSearch.Exhaust(default(State), state => Enumerable.Range(0, Size).SelectMany(node => Steps(state, node)));

    private IEnumerable<State> Steps(State state, int index)
    {
        var node = state.Nodes[index];
        if (node.Choice.Claim is { } claim)
        {
            var slot = node.Choice.Slot - 1;
            var isAccepted = claim.Number == (state.Slots[slot]?.Number ?? 0) + 1;
            if (isAccepted)
                Check(state, slot, claim, index);

            // A node that has lost a race tries once more.
            var next = new Node { IsDone = isAccepted || node.HasFailed, HasFailed = true };
            yield return new State(isAccepted ? state.Slots.With(slot, claim) : state.Slots, state.Nodes.With(index, next));
        }
        else if (node is { IsDone: false, Read: < Size })
        {
            yield return With(node with { Seen = node.Seen.With(node.Read, state.Slots[node.Read]), Read = node.Read + 1 });
        }
        else if (!node.IsDone)
        {
            foreach (var choice in Choices(node, index))
                yield return With(new Node { Choice = choice, HasFailed = node.HasFailed });
        }

        State With(Node changed) => state with { Nodes = state.Nodes.With(index, changed) };
    }

    private IEnumerable<SlotChoice> Choices(Node node, int index)
    {
        var name = names[index];
        var claimant = new Claimant("g", $"address-{index}", index + 1, name ?? $"host-{index}") { IsNamed = name is not null };
        return
            from expired in Enumerable.Range(0, 1 << Size)
            from choice in Enumerable.Range(0, Size)
            let slots = node.Seen.ToArray().Select((claim, at) => new SlotView(at + 1, claim) { IsExpired = ((expired >> at) & 1) == 1 })
            select SlotRules.Choose(claimant, [.. slots], owners, choice) with { Obstacle = null };
    }

    private void Check(State state, int slot, SlotClaim claim, int node)
    {
        if (state.Slots[slot] is { } earlier && earlier.Member != claim.Member)
            throw new SafetyViolationException("OneHolder", $"{claim} changes the member of {earlier}.");
        if (state.Slots[slot] is not null)
            return;
        if (state.Slots.ToArray().Any(other => other?.Member == claim.Member))
            throw new SafetyViolationException("OneHolder", $"{claim} puts a member into a second slot: {state.Slots}.");
        if (owners.Contains(claim.Member) && names[node] != claim.Member)
            throw new SafetyViolationException("OneHolder", $"{claim} takes a member that may run without a fence.");
    }

    private readonly record struct Node(Three<SlotClaim?> Seen, int Read, SlotChoice Choice, bool HasFailed, bool IsDone);

    private readonly record struct State(Three<SlotClaim?> Slots, Three<Node> Nodes);
}
