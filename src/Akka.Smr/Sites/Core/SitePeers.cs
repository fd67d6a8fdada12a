using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>What a node has last heard from the other nodes of both sites.</summary>
internal sealed class SitePeers(SiteSettings settings, string ownAddress)
{
    // Nodes that are not listed are remembered too, up to this number.
    private const int MaxPeers = 1024;

    private readonly SortedDictionary<string, (SiteHello Hello, TimeSpan At)> _heard = new(StringComparer.Ordinal);

    public string OwnAddress => ownAddress;

    /// <summary>True if this node is in the list of its site.</summary>
    public bool IsListed => settings.Nodes.Any(node => node.Address == ownAddress);

    /// <summary>The addresses of all listed nodes but this one.</summary>
    public IEnumerable<string> Listed =>
        settings.Nodes.Concat(settings.OtherNodes).Select(static node => node.Address).Where(address => address != OwnAddress);

    /// <summary>The last hellos of this site's nodes, however old. A node that is down may still have replicas.</summary>
    public IEnumerable<SiteHello> OfOwnSite => _heard.Values.Select(static one => one.Hello).Where(hello => hello.Site == settings.Name);

    public bool HaveAllAnswered => Listed.All(_heard.ContainsKey);

    /// <summary>The names of the other site's nodes that have sent no hello since this node has started.</summary>
    public IEnumerable<string> UnheardAtOtherSite =>
        settings.OtherNodes.Where(node => !_heard.ContainsKey(node.Address)).Select(static node => node.Name);

    /// <summary>Returns the addresses of the other nodes that are up, whether or not they are listed.</summary>
    public IEnumerable<string> Up(TimeSpan now) => _heard.Keys.Where(address => IsUp(address, now));

    /// <summary>
    /// Returns true if a message from a node that knows its role confirms the role that a record gives to this node. Any node may have
    /// missed a promotion, and a majority may have lost it with a disk. So a node that may serve must have heard the whole other site. An
    /// unlisted node has only proxies, and follows any listed one.
    /// </summary>
    public bool Confirms(string sender, SiteRecord record) => !record.MayServe(settings.Name)
        || (IsListed ? !UnheardAtOtherSite.Any() : Listed.Contains(sender));

    public SiteHello? LastHelloOf(string address) => _heard.GetValueOrDefault(address).Hello;

    /// <summary>Returns the time of a node's last hello; null if it has sent none.</summary>
    public TimeSpan? LastHeardAt(string address) => _heard.TryGetValue(address, out var last) ? last.At : null;

    /// <summary>Returns true if a node of this site has last announced a lower number of waivers.</summary>
    public bool LacksWaivers(string address, long number) =>
        LastHelloOf(address) is { } last && last.Site == settings.Name && last.WaiversNumber < number;

    /// <summary>Remembers a hello. Returns false if its sender is not listed, and too many such nodes are known.</summary>
    public bool Record(string address, SiteHello hello, TimeSpan now)
    {
        if (_heard.Count >= MaxPeers && !_heard.ContainsKey(address) && !Listed.Contains(address))
            return false;
        _heard[address] = (hello, now);
        return true;
    }

    /// <summary>Returns true if a node knows its role, and was heard from within <c>site.timeout</c>.</summary>
    public bool IsUp(string address, TimeSpan now) =>
        _heard.TryGetValue(address, out var last) && !last.Hello.IsStarting && now - last.At < settings.Timeout;
}
