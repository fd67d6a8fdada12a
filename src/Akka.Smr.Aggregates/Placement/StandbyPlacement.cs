using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Places a region's groups on a site that cannot use the plan, because the plan lists the other site's nodes. The result depends only on
/// the settings, so all nodes agree without a message. Thread-safe.
/// </summary>
/// <remarks>
/// Shards are placed by rendezvous hashing, so a change of the list of nodes moves few of them. Group 0 is on the first nodes of the list,
/// where a starting node looks for the plan.
/// </remarks>
internal sealed class StandbyPlacement
{
    private readonly RegionSettings _region;
    private readonly SiteSettings _site;
    private readonly string _address;
    private readonly List<MemberAddress> _hosts;
    private readonly ConcurrentDictionary<int, IReadOnlyList<MemberAddress>> _members = [];

    /// <param name="region">The region's resolved settings.</param>
    /// <param name="site">The settings of the sites.</param>
    /// <param name="address">This node's address.</param>
    public StandbyPlacement(RegionSettings region, SiteSettings site, string address)
    {
        (_region, _site, _address) = (region, site, address);

        // The site's entries have the same names on all nodes, even if the region lists bare addresses.
        var listed = region.Members.Select(member => Find(site.Nodes, member.Name, member.Address) ?? member).ToList();
        var hosts = listed.Count >= region.Replicas || region.Role.Length > 0 ? listed : listed.Union(site.Nodes);
        _hosts = [.. hosts.Select(static host => new MemberAddress(host.Name, NodeAddress.Normalize(host.Address)))];
    }

    /// <summary>Returns the entry of a node in the list of a site; null if there is none.</summary>
    public static MemberAddress? Find(IReadOnlyList<MemberAddress> nodes, string name, string address) =>
        nodes.FirstOrDefault(node => node.Name == name || NodeAddress.Normalize(node.Address) == address);

    /// <summary>Returns the nodes that run a group. The first one reads from the other site.</summary>
    public IReadOnlyList<MemberAddress> MembersOf(int number) => _members.GetOrAdd(number, Choose);

    public IReadOnlyList<string> AddressesOf(int number) => [.. MembersOf(number).Select(static member => member.Address)];

    /// <summary>Returns true if this node runs a group.</summary>
    public bool IsHere(int number) => MembersOf(number).Any(member => member.Name == _region.NodeName);

    /// <summary>Returns true if a plan lists a node of the other site.</summary>
    public bool IsOfOtherSite(RegionPlan plan) => plan.Nodes.Any(node => Find(_site.OtherNodes, node.Name, node.Address) is not null);

    /// <summary>Returns true if an address belongs to the other site.</summary>
    public bool IsOfOtherSite(string address) => Find(_site.OtherNodes, "", address) is not null;

    /// <summary>Returns the names of a plan's nodes that this site does not list.</summary>
    public IEnumerable<string> UnlistedIn(RegionPlan plan) =>
        plan.Nodes.Where(node => Find(_site.Nodes, node.Name, node.Address) is null).Select(static node => node.Name);

    /// <summary>Returns a plan with the same shards and slices, and with this placement's nodes and members.</summary>
    public RegionPlan ApplyTo(RegionPlan plan) => plan with
    {
        Nodes = [.. _hosts.Select(Named).Select(static host => new RegionNode(host.Name, host.Address, ""))
            .OrderBy(static node => node.Name, StringComparer.Ordinal)],
        Groups = [.. plan.Groups.Select(group => group with
        {
            Members = [.. MembersOf(group.Number).Select(static member => member.Name)],
            KeptOn = [],
            Joining = null,
            Leaving = null,
            HasMoved = true,
        })],
    };

    private IReadOnlyList<MemberAddress> Choose(int number)
    {
        var chosen = number == 0
            ? _hosts.Take(Math.Max(_region.CoordinatorCount, _region.Members.Count >= _region.Replicas ? 0 : _region.Replicas))
            : _hosts.OrderByDescending(host => WeightOf(number, host)).Take(_region.Replicas);
        return [.. chosen.Select(Named)];
    }

    private MemberAddress Named(MemberAddress host) => host.Address == _address ? host with { Name = _region.NodeName } : host;

    // Never change this function: after an upgrade, the standby would have to copy its shards again.
    private ulong WeightOf(int number, MemberAddress host) =>
        BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{_region.Name}.{number}/{host.Name}")));
}
