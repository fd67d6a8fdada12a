using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Slots;

/// <summary>What the holder of a slot needs to run its member.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Fence">See <see cref="GroupSettings.Fence"/>.</param>
/// <param name="FencedNodes">See <see cref="GroupSettings.FencedNodes"/>.</param>
[ExtensionApi]
internal sealed record SlotGrant(string Member, IActorRef Fence, IReadOnlyList<string> FencedNodes)
{
    public GroupSettings ApplyTo(GroupSettings settings) => settings with { NodeName = Member, Fence = Fence, FencedNodes = FencedNodes };
}
