using Akka.Actor;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Copies;

/// <summary>Where a replica's storage says that the members are.</summary>
/// <param name="Own">The address of this storage in the last configuration that has it; null if none does.</param>
/// <param name="Members">The members of the last configuration.</param>
internal sealed record StoredAddresses(Address? Own, IReadOnlyList<Member> Members)
{
    public static StoredAddresses Of(StartupResult startup)
    {
        var last = startup.State.Snapshot?.Configuration;
        var own = last?.Find(startup.Self);
        foreach (var entry in startup.State.Entries)
        {
            if (entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span) is { } configuration)
                (last, own) = (configuration, configuration.Find(startup.Self) ?? own);
        }

        return new StoredAddresses(own is null ? null : AddressOf(own), last?.Members.ToArray() ?? []);
    }

    /// <summary>Returns a member's address; null if it has run without remoting.</summary>
    public static Address? AddressOf(Member member) =>
        AddressCache.TryParse(MemberNames.AddressOf(member), out var address) && address.Host is not null ? address : null;

    /// <summary>Returns true if the configuration has another member than this one at an address that a list lacks.</summary>
    public bool HasUnlisted(IReadOnlyList<MemberAddress> list, Identity self) =>
        Members.Any(member => member.Identity != self && list.All(listed => listed.Address != MemberNames.AddressOf(member)));

    /// <summary>Returns the addresses at which a list has other members than this one, and the configuration does not.</summary>
    public IEnumerable<Address> ListedElsewhere(IReadOnlyList<MemberAddress> list, string ownName)
    {
        foreach (var listed in list.Where(listed => listed.Name != ownName))
        {
            if (Members.Any(member => MemberNames.NameOf(member) == listed.Name && MemberNames.AddressOf(member) != listed.Address)
                && AddressCache.TryParse(listed.Address, out var address))
                yield return address;
        }
    }
}
