using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Slots;

/// <summary>What the holder of a slot needs to run its member.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Slot">See <see cref="GroupSettings.Slot"/>.</param>
/// <param name="FencedNodes">See <see cref="GroupSettings.FencedNodes"/>.</param>
[ExtensionApi]
internal sealed record SlotGrant(string Member, ISlotAccess Slot, IReadOnlyList<string> FencedNodes)
{
    public GroupSettings ApplyTo(GroupSettings settings) => settings with { NodeName = Member, Slot = Slot, FencedNodes = FencedNodes };
}
