using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Validation;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Configuration;

/// <summary>Tests that the files in hocon/ are valid, alone and combined as in its README, and that they match their comments.</summary>
public class DeploymentFileTests
{
    private static readonly string Folder = Path.Combine(Path.GetDirectoryName(SourceFile())!, "../../../hocon");

    public static TheoryData<string> Files =>
        [.. Directory.GetFiles(Folder, "*.conf").Select(path => Path.GetFileName(path)!).Order(StringComparer.Ordinal)];

    // All combinations except those that need a certificate, or Hyperion with the example's types.
    public static TheoryData<string> Combinations =>
    [
        "one-machine",
        "sqlite one-machine",
        "sqlite three-nodes",
        "postgres three-nodes",
        "fast-failover sqlite three-nodes",
        "group-in-hocon fast-failover sqlite three-nodes",
    ];

    [Theory]
    [MemberData(nameof(Files))]
    public void Every_file_is_valid_by_itself(string file)
    {
        var config = Read(file);
        SmrSettingsValidator.Check(SmrSettings.Create(config));
        GroupSettingsValidator.Check(GroupSettings.Create("accounts", config) with { NodeName = "n1", MaxCommandBytes = 100_000 });
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Every_file_is_mentioned_in_the_readme(string file) =>
        Assert.Contains($"`{file}`", File.ReadAllText(Path.Combine(Folder, "README.md")), StringComparison.Ordinal);

    [Theory]
    [MemberData(nameof(Combinations))]
    public async Task Every_combination_starts(string files)
    {
        // Use loopback and an ephemeral port instead of the example's addresses, and do not load the example's state machine.
        var config = files.Split(' ').Select(file => Read($"{file}.conf")).Aggregate((over, under) => over.WithFallback(under));
        var system = ActorSystem.Create("bank", ConfigurationFactory.ParseString("""
            akka.loglevel = WARNING
            akka.stdout-loglevel = OFF
            akka.extensions = []
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """).WithFallback(config).WithFallback(SmrDefaults.Config).WithFallback(SqlPersistence.DefaultConfiguration));
        try
        {
            var extended = (ExtendedActorSystem)system;
            var settings = GroupSettings.Create("accounts", system.Settings.Config);
            if (settings.Members.Count > 0)
                settings =
                    settings with { Members = [new("n1", extended.Provider.DefaultAddress.ToString()), .. settings.Members.Skip(1)] };
            settings = NodeSettingsResolver.Complete(extended, settings, hostsReplica: true);
            GroupSettingsValidator.Check(settings);
            ActorSystemValidator.Check(extended, settings, hostsReplica: true);
            JournalGuard.Check(system.Settings.Config, settings);
            Assert.Empty(ActorSystemValidator.Warnings(system.Settings.Config, settings, usesRemoting: true));
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    public void Tls_members_use_the_ssl_protocol()
    {
        var settings = GroupSettings.Create("accounts", Read("tls.conf").WithFallback(Read("three-nodes.conf")));
        Assert.Equal(["n1", "n2", "n3"], settings.Members.Select(member => member.Name));
        Assert.All(settings.Members, member => Assert.Equal("akka.ssl.tcp", Address.Parse(member.Address).Protocol));
    }

    [Fact]
    public void State_machine_type_is_read_from_hocon() =>
        Assert.Equal("Bank.Account, Bank", GroupSettings.Create("accounts", Read("group-in-hocon.conf")).StateMachine);

    private static Config Read(string file) => ConfigurationFactory.ParseString(File.ReadAllText(Path.Combine(Folder, file)));

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
