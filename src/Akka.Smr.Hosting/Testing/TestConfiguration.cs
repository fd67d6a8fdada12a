using Akka.Configuration;
using Akka.Shared;

namespace Akka.Smr.Hosting.Testing;

/// <summary>
/// Replaces the parts of an application's configuration that tie it to a deployment: addresses, seed nodes, members and storage.
/// </summary>
/// <param name="application">The application's complete configuration for this node.</param>
/// <param name="node">This node.</param>
/// <param name="nodes">All nodes.</param>
internal sealed class TestConfiguration(Config application, HostedNode node, IReadOnlyList<HostedNode> nodes)
{
    private const string Loopback = "127.0.0.1";
    private const string Journal = "akka.persistence.journal.log";
    private const string SnapshotStore = "akka.persistence.snapshot-store.files";

    private readonly HoconSection _akka = new("akka");

    private string BackupFolder => Path.Combine(Path.GetDirectoryName(node.DataFolder)!, "backups");

    /// <summary>Returns the names under which <see cref="KeptStorage"/> may hold the stores of a cluster.</summary>
    public IEnumerable<string> DisksOf(string disk) =>
        ReplacedPlugins("journal").Concat(ReplacedPlugins("snapshot-store")).Select(plugin => $"{disk} {plugin}");

    /// <summary>Returns the overrides.</summary>
    /// <param name="ports">This node's ports.</param>
    /// <param name="seeds">The nodes through which it joins the Akka cluster.</param>
    /// <param name="disk">The name of the stores that replace the application's journals; null to keep those.</param>
    public Config Create(ReservedPorts ports, IEnumerable<HostedNode> seeds, string? disk)
    {
        if (application.GetString("akka.smr.site.name", "") is { Length: > 0 } || HasEntries("akka.smr.site.lease.members"))
        {
            throw new ConfigurationException(
                "A HostedCluster has one site, and would contact the nodes of the other. Leave out WithSite, WithSiteLease and "
                + "akka.smr.site in this test.");
        }

        AddNetwork(ports, seeds);
        AddFolders();
        AddSections("group", "groups", expectKey: "bootstrap-expect", groupPrefix: "");
        AddSections("region", "regions", expectKey: "expect-nodes", groupPrefix: "group.");
        return disk is null
            ? _akka.ToConfig()
            : _akka.ToConfig().WithFallback(ReplacePlugins("journal", HostedJournal.TypeName, disk))
                .WithFallback(ReplacePlugins("snapshot-store", HostedSnapshotStore.TypeName, disk));
    }

    private void AddNetwork(ReservedPorts ports, IEnumerable<HostedNode> seeds)
    {
        _akka.Add("remote.dot-netty.tcp.hostname", Loopback);
        _akka.Add("remote.dot-netty.tcp.public-hostname", Loopback);
        _akka.Add("remote.dot-netty.tcp.port", ports.Remoting);
        _akka.Add("remote.dot-netty.tcp.public-port", ports.Remoting);
        _akka.Add("management.http.hostname", Loopback);
        _akka.Add("management.http.bind-hostname", Loopback);
        _akka.Add("management.http.port", ports.Management);
        _akka.Add("management.http.bind-port", ports.Management);

        // With seed nodes, Cluster Bootstrap does nothing. The intervals let a node join within a second.
        _akka.Add("cluster.seed-nodes", [.. seeds.Select(static seed => seed.Address)]);
        _akka.Add("cluster.seed-node-timeout", TimeSpan.FromSeconds(1));
        _akka.Add("cluster.retry-unsuccessful-join-after", TimeSpan.FromSeconds(1));
        _akka.Add("cluster.periodic-tasks-initial-delay", TimeSpan.FromMilliseconds(100));
        _akka.Add("cluster.gossip-interval", TimeSpan.FromMilliseconds(200));
        _akka.Add("cluster.leader-actions-interval", TimeSpan.FromMilliseconds(200));
        _akka.Add("coordinated-shutdown.run-by-clr-shutdown-hook", false);
        _akka.Add("coordinated-shutdown.run-by-actor-system-terminate", false);
        _akka.Add("coordinated-shutdown.exit-clr", false);

        // The member lists name the nodes. The garbage collector belongs to the test's process.
        _akka.Add("smr.node-name", "");
        _akka.Add("smr.low-latency-gc", false);
    }

    private void AddFolders()
    {
        _akka.Add("persistence.log.folder", node.DataFolder);
        _akka.Add("persistence.journal.log.folder", "");
        _akka.Add("persistence.snapshot-store.files.folder", "");
        _akka.Add("cluster.distributed-data.durable.lmdb.dir", Path.Combine(node.DataFolder, "ddata"));
        _akka.Add("cluster.sharding.distributed-data.durable.lmdb.dir", Path.Combine(node.DataFolder, "sharding"));
        if (application.GetString("akka.smr.backup.directory", "") is { Length: > 0 })
            _akka.Add("smr.backup.directory", BackupFolder);

        // A DataFolder is a setting of the group's own plugin instances.
        foreach (var instance in KeysOf("akka.persistence.smr"))
        {
            _akka.Add($"persistence.smr.{instance}.journal.folder", node.DataFolder);
            _akka.Add($"persistence.smr.{instance}.snapshot-store.folder", node.DataFolder);
        }
    }

    /// <summary>Overrides the defaults of groups or regions, and the section of each.</summary>
    private void AddSections(string defaults, string sections, string expectKey, string groupPrefix)
    {
        foreach (var section in KeysOf($"akka.smr.{sections}").Select(name => $"{sections}.{name}").Append(defaults))
        {
            string PathOf(string key) => new[] { section, defaults }.Select(owner => $"akka.smr.{owner}.{key}")
                .FirstOrDefault(application.HasPath, $"akka.smr.group.{key.Replace("group.", "", StringComparison.Ordinal)}");

            // A member list keeps its length, so that further nodes run proxies.
            var expected = Math.Min(application.GetInt(PathOf(expectKey), 0), nodes.Count);
            var listed = application.GetValue(PathOf("members")) is { } list && list.IsArray() ? list.GetArray().Count : 0;
            var members = nodes.Take(expected > 0 ? 0 : listed > 0 ? listed : nodes.Count);
            _akka.Add($"smr.{section}.{expectKey}", expected);
            _akka.Add($"smr.{section}.members", [.. members.Select(static member => $"{member.Name}={member.Address}")]);

            var group = $"smr.{section}.{groupPrefix}";
            _akka.Add($"{group}journal-plugin-id", Journal);
            _akka.Add($"{group}snapshot-plugin-id", SnapshotStore);
            _akka.Add($"{group}tables.folder", "");
            var hasBackups = application.GetString(PathOf($"{groupPrefix}backup.directory"), "") is { Length: > 0 };
            if (hasBackups || application.GetBoolean(PathOf($"{groupPrefix}follow-cluster"), false))
                _akka.Add($"{group}backup.directory", BackupFolder);
            if (groupPrefix.Length == 0)
                _akka.Add($"{group}bootstrap", "new");
        }
    }

    /// <summary>Replaces only the classes of the plugins, so that their event adapters stay.</summary>
    private Config ReplacePlugins(string kind, string type, string disk) => ReplacedPlugins(kind).Aggregate(Config.Empty, (all, plugin) =>
    {
        var section = new HoconSection(plugin);
        section.Add("class", type);
        section.Add("disk", $"{disk} {plugin}");
        return all.WithFallback(section.ToConfig());
    });

    /// <summary>Returns the paths of the plugins that could reach a database. The default plugin may have any path.</summary>
    private IEnumerable<string> ReplacedPlugins(string kind)
    {
        var parent = $"akka.persistence.{kind}.";
        var names = KeysOf(parent.TrimEnd('.')).Union([HoconSection.Quote(kind == "journal" ? "inmem" : "local")]);
        var paths = names.Select(name => parent + name);
        if (application.GetString($"{parent}plugin", "") is { Length: > 0 } chosen && !chosen.StartsWith(parent, StringComparison.Ordinal))
            paths = paths.Append(chosen);
        return paths.Where(path => !IsOwnPlugin(path));
    }

    /// <summary>A section has no class yet if the plugin's extension adds its defaults after the start.</summary>
    private bool IsOwnPlugin(string path) => application.GetValue(path)?.GetChildObject("class")?.GetString() is { } type
        ? type.StartsWith("Akka.Persistence.Log.", StringComparison.Ordinal)
            || type.StartsWith("Akka.Smr.Persistence.", StringComparison.Ordinal)
        : path.EndsWith(".\"smr\"", StringComparison.Ordinal);

    private bool HasEntries(string path) => application.GetValue(path) is { } list && list.IsArray() && list.GetArray().Count > 0;

    /// <summary>Returns the quoted names of the sections under a path, in any layer of the configuration.</summary>
    private SortedSet<string> KeysOf(string path)
    {
        var keys = new SortedSet<string>(StringComparer.Ordinal);
        for (var layer = application.GetConfig(path); layer is { IsEmpty: false }; layer = layer.Fallback)
        {
            var sections = layer.Root.GetObject()?.Items.Where(static item => item.Value.IsObject()) ?? [];
            keys.UnionWith(sections.Select(static item => HoconSection.Quote(item.Key)));
        }

        return keys;
    }
}
