using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Smr.Coordination.Leases;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>What the lease's page says of configuration is what there is.</summary>
[Trait("Category", "Slow")]
public sealed partial class PageTests
{
    private static readonly string Top = Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../..");
    private static readonly string Page = File.ReadAllText(Path.Combine(Top, "docs/guides/coordination/leases.md"));

    [Fact]
    public async Task Documented_one_line_change_replaces_the_Kubernetes_lease()
    {
        string[] shown = [.. Hocon().Matches(Page).Select(block => block.Groups[1].Value)];
        var line = Assert.Single(shown[0].Split('\n'), line => line.Contains("lease-implementation", StringComparison.Ordinal));
        Assert.Contains("kubernetes", line, StringComparison.Ordinal);
        var mine = ConfigurationFactory.ParseString(shown[0].Replace(line, shown[1].TrimEnd('\n'), StringComparison.Ordinal));

        var port = FreePorts.Take(1)[0];
        using var system = ActorSystem.Create(
            "bank", mine.WithFallback(SmrLease.DefaultConfiguration).WithFallback(ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{port}} }
              persistence.journal.plugin = "akka.persistence.journal.inmem"
              persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
              smr { group.allow-volatile-journal = on, groups.coordination.members = ["n1=akka.tcp://bank@127.0.0.1:{{port}}"] }
            }
            """)).WithFallback(SmrDefaults.Config));
        var resolver = new SplitBrainResolverSettings(system.Settings.Config);
        Assert.Equal(SplitBrainResolverSettings.LeaseMajorityName, resolver.DowningStrategy);

        var lease = LeaseProvider.Get(system).GetLease(
            "bank-akka-sbr", resolver.LeaseMajoritySettings.LeaseImplementation, $"127.0.0.1:{port}");
        Assert.IsType<SmrLease>(lease);
        Assert.True(await lease.Acquire().WaitAsync(TimeSpan.FromMinutes(1)));
        await system.Terminate();
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Documented_defaults_match_the_reference_configuration()
    {
        var section = SmrLease.DefaultConfiguration.GetConfig(SmrLease.ConfigPath);
        var rows = Row().Matches(Page);
        Assert.Equal(3, rows.Count);
        Assert.All(rows, row => Assert.Equal(section.GetString(row.Groups[1].Value), row.Groups[2].Value));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Deployment_configuration_matches_the_package_defaults()
    {
        var deployment = ConfigurationFactory.ParseString(File.ReadAllText(Path.Combine(Top, "hocon/leases.conf")))
            .GetConfig(SmrLease.ConfigPath);
        var package = SmrLease.DefaultConfiguration.GetConfig(SmrLease.ConfigPath);
        Assert.Equal(Leaves(package), Leaves(deployment));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void Documented_fencing_code_matches_the_tested_storage()
    {
        var storage = File.ReadAllText(Path.Combine(Top, "tests/Applications/Bank/Vault/Storage.cs")) + File.ReadAllText(
            Path.Combine(Top, "tests/Applications/Bank/Vault/Cashier.cs"));
        Assert.Contains(Sql().Match(Page).Groups[1].Value, storage, StringComparison.Ordinal);
        Assert.Contains("SmrLease.Guarding(Context)?.FencingToken", Page, StringComparison.Ordinal);
        Assert.Contains("SmrLease.Guarding(Context)?.FencingToken", storage, StringComparison.Ordinal);
    }

    private static IEnumerable<(string Key, string Value)> Leaves(Config section) =>
        section.Root.GetObject().Items.Select(item => (item.Key, item.Value.GetString())).OrderBy(leaf => leaf.Key, StringComparer.Ordinal);

    private static string SourceFile([CallerFilePath] string path = "") => path;

    [GeneratedRegex("```hocon\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Hocon();

    [GeneratedRegex("```sql\n(.*?)\n```", RegexOptions.Singleline)]
    private static partial Regex Sql();

    [GeneratedRegex(@"^\| `([-a-z]+)` \| (\d+ s) \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
