using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// To the holder of a slot: the nodes of this Akka cluster that hold slots. A copy of the database also names those of its source, which
/// must get no requests.
/// </summary>
/// <param name="Members">The holders, in the order of their slots.</param>
/// <param name="Founders">The members that bootstrap the group, or a region's coordinator group; empty unless all are held.</param>
[ExtensionApi]
internal sealed record SlotMembers(IReadOnlyList<MemberAddress> Members, IReadOnlyList<MemberAddress> Founders) : ILocalMessage
{
    public IReadOnlyList<string> Addresses => [.. Members.Select(static member => member.Address)];
}
