using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Model.Settings;

/// <summary>Reads and validates <see cref="SiteSettings"/>.</summary>
internal static class SiteSettingsParser
{
    private const string Path = "akka.smr.site";
    private const int MaxNodes = 64;

    /// <summary>
    /// Reads a configuration that includes the reference. Throws a <see cref="ConfigurationException"/> that names the key.
    /// </summary>
    public static SiteSettings Read(Config whole)
    {
        var reader = new SettingsReader(whole.GetConfig(Path), Path);
        var name = reader.Text("name");
        if (!whole.GetValue($"{Path}.nodes").IsObject())
            throw new ConfigurationException($"{Path}.nodes must be a section with one list for each site, as in: nodes.east = [...].");
        string[] sites = [.. whole.GetValue($"{Path}.nodes").GetObject().Items.Keys.Order(StringComparer.Ordinal)];
        var other = sites.FirstOrDefault(site => site != name) ?? "";
        var settings = new SiteSettings
        {
            Name = name,
            InitialPrimary = reader.Text("initial-primary"),
            BootstrapAlone = reader.Switch("bootstrap-alone"),
            IgnoresStoredRole = reader.Switch("ignore-stored-role"),
            Nodes = sites.Contains(name) ? reader.Section("nodes").Members(name) : [],
            OtherName = other,
            OtherNodes = other.Length > 0 ? reader.Section("nodes").Members(other) : [],
            LocalGroups = reader.Texts("local-groups", "[\"coordination\"]") is { Count: > 0 } local ? [.. local] : [],
            SnapshotPluginId = reader.Text("snapshot-plugin-id"),
            CutInterval = reader.Time("cut-interval"),
            MaxPause = reader.Time("max-pause"),
            HeartbeatInterval = reader.Time("heartbeat-interval"),
            Timeout = reader.Time("timeout"),
            WindowBytes = reader.Bytes("window-bytes"),
            RetainFor = reader.Time("retain-for"),
            Lease = ReadLease(reader.Section("lease")),
        };
        if (settings.Lease.IsEnabled)
            CheckLease(settings);
        if (settings.IsEnabled || sites.Length > 0 || settings.InitialPrimary.Length > 0)
            Check(settings, sites);
        return settings;
    }

    private static SiteLeaseSettings ReadLease(SettingsReader reader) => new()
    {
        Members = reader.Members("members") is { Count: > 0 } members ? members : Array.Empty<MemberAddress>(),
        Group = reader.Text("group"),
        Duration = reader.Time("duration"),
        MaxDrift = reader.Time("max-drift"),
    };

    private static void CheckLease(SiteSettings settings)
    {
        var (errors, lease) = (new ValidationErrors($"{Path}.lease"), settings.Lease);
        errors.Between("duration", lease.Duration, TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10));
        errors.Between("max-drift", lease.MaxDrift, TimeSpan.FromMilliseconds(20), lease.Duration / 4);
        errors.Require(GroupSettingsValidator.IsName(lease.Group), "group", lease.Group, $"it must have {GroupSettingsValidator.NameRule}");
        var taken = settings.Nodes.Concat(settings.OtherNodes).Select(static node => NodeAddress.Normalize(node.Address)).ToHashSet();
        foreach (var address in lease.Members.Select(static member => member.Address))
        {
            errors.Require(
                Address.TryParse(address, out var parsed) && parsed is { Host: not null, Port: > 0 }, "members", address,
                "it is not an address, as in \"akka.tcp://bank@10.2.0.1:4051\"");
            errors.Require(
                taken.Add(NodeAddress.Normalize(address)), "members", address,
                $"it appears twice, or also in {Path}.nodes. The lease needs nodes of its own, at a third site");
        }

        errors.Throw();
    }

    private static void Check(SiteSettings settings, string[] sites)
    {
        var errors = new ValidationErrors(Path);
        var choice = $"it must be one of the sites in {Path}.nodes ({string.Join(", ", sites)})";
        errors.Require(sites.Length == 2, "nodes", $"{{ {string.Join(", ", sites)} }}", "it must list the nodes of exactly two sites");
        errors.Require(sites.Contains(settings.Name), "name", settings.Name, choice);
        errors.Require(sites.Contains(settings.InitialPrimary), "initial-primary", settings.InitialPrimary, choice);
        errors.Require(!settings.IgnoresStoredRole, "ignore-stored-role", "on", "it must be off on a node that belongs to a site");
        errors.Throw();
        foreach (var (site, nodes) in new[] { (settings.Name, settings.Nodes), (settings.OtherName, settings.OtherNodes) })
            errors.Require(nodes.Count is > 0 and <= MaxNodes, $"nodes.{site}", $"[{nodes.Count} nodes]",
                $"it needs 1 to {MaxNodes} nodes");
        var all = settings.Nodes.Concat(settings.OtherNodes);
        var twice = all.Select(static node => node.Name).Concat(all.Select(static node => node.Address))
            .CountBy(static text => text).FirstOrDefault(static count => count.Value > 1).Key;
        errors.Require(twice is null, "nodes", twice, "it appears twice. Each node of both sites needs its own name and address");
        errors.Between("cut-interval", settings.CutInterval, TimeSpan.FromMilliseconds(20), TimeSpan.FromMinutes(10));
        errors.Between("max-pause", settings.MaxPause, TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(2));
        errors.Between("heartbeat-interval", settings.HeartbeatInterval, TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(30));
        errors.Between("timeout", settings.Timeout, 3 * settings.HeartbeatInterval, TimeSpan.FromMinutes(2));
        errors.Between("window-bytes", settings.WindowBytes, 64 << 10, 64 << 20);
        errors.Between("retain-for", settings.RetainFor, TimeSpan.Zero, TimeSpan.FromDays(1));
        errors.Throw();
    }
}
