using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Records;

/// <summary>Marks a storage id that was created for a repair. It is stored until the corrupt data has been erased.</summary>
/// <param name="Group">The group of the corrupt data. The replica must not bootstrap another.</param>
/// <param name="Replaced">The earlier storage ids. There are several if a repair has met further corruption.</param>
internal sealed record StorageReplacement(GroupId Group, IReadOnlyList<StorageId> Replaced)
{
    /// <summary>Returns the member that has one of the earlier storage ids, or null.</summary>
    public Member? FindIn(IEnumerable<Member> members) => members.FirstOrDefault(member => Replaced.Contains(member.Identity.Storage));
}
