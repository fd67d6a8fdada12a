using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The terms of the site lease: the nodes that grant it, the nodes that need it, and its duration.</summary>
/// <param name="ThirdSite">The nodes of the third site. If empty, there is no lease.</param>
/// <param name="Group">The name of the third site's group.</param>
/// <param name="Nodes">The addresses of the nodes of both sites, by the name of the site.</param>
/// <param name="Duration">The time that a promotion waits.</param>
/// <param name="MaxDrift">The most that two clocks drift apart within the duration.</param>
internal sealed record SiteTerms(
    IReadOnlyList<MemberAddress> ThirdSite, string Group, IReadOnlyDictionary<string, string[]> Nodes, TimeSpan Duration, TimeSpan MaxDrift)
{
    /// <summary>Identifies proposed terms, and orders them. Zero for those that come from a node's settings.</summary>
    public long Version { get; init; }

    [JsonIgnore]
    public bool HasLease => ThirdSite.Count > 0;

    /// <summary>The length of a lease on its holder's clock.</summary>
    [JsonIgnore]
    public TimeSpan Length => Duration - MaxDrift;

    [JsonIgnore]
    public string ThirdSiteAddresses => string.Join(", ", AddressesOf(ThirdSite));

    public static SiteTerms Of(SiteSettings site) => new(
        site.Lease.Members, site.Lease.IsEnabled ? site.Lease.Group : "",
        new Dictionary<string, string[]> { [site.Name] = AddressesOf(site.Nodes), [site.OtherName] = AddressesOf(site.OtherNodes) },
        site.Lease.Duration, site.Lease.MaxDrift);

    public static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 12);

    public string[] NodesOf(string site) => Nodes.GetValueOrDefault(site) ?? [];

    public bool Lists(string address) => Nodes.Values.Any(nodes => nodes.Contains(address));

    public bool IsMajority(string site, IEnumerable<string> addresses) =>
        NodesOf(site).Intersect(addresses).Count() > NodesOf(site).Length / 2;

    public bool IsMajorityOfBothSites(IEnumerable<string> addresses) => Nodes.Keys.All(site => IsMajority(site, addresses));

    public bool HasThirdSiteOf(SiteTerms other) => Group == other.Group && ThirdSiteAddresses == other.ThirdSiteAddresses;

    /// <summary>Returns a hash of the third site and the nodes. It does not depend on the order of a list in the settings.</summary>
    public string Fingerprint() => Hash(string.Join('\n', Nodes.OrderBy(static site => site.Key, StringComparer.Ordinal)
        .Select(static site => $"{site.Key} {string.Join(' ', site.Value)}").Append(Group).Append(ThirdSiteAddresses)));

    private static string[] AddressesOf(IEnumerable<MemberAddress> nodes) =>
        [.. nodes.Select(static node => node.Address).Order(StringComparer.Ordinal)];
}
