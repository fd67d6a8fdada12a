using System.Diagnostics.Metrics;
using System.Net;
using System.Text.Json.Nodes;
using Akka.Hosting;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;
using Akka.Smr.Cli.Server;
using Akka.Smr.Hosting;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests that an operator can set the hold on the feature level, and sees its effect.</summary>
public sealed class FeatureLevelTests
{
    private const string Hold = "akka.smr-upgrade.hold-feature-level = \"2.0.0\"";

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Status_stays_healthy_and_shows_a_hold_its_release_and_a_hold_that_comes_too_late()
    {
        await using var cluster = new DepotCluster("akka.smr.stop-snapshot-timeout = 0 s") { InitialMembers = 1 };
        var (smr, backup) = (cluster.Through(1), Path.Combine(cluster.Folder, "accounts.backup"));

        await cluster.StartHost(1, Hold);
        (await Shows("The group stays at feature level 10 (2.0.0), because akka.smr-upgrade.hold-feature-level holds it."))
            .Expect(ExitCode.Success, $"Version: {FeatureLevels.ProductVersion} on n1.")
            .Expect(ExitCode.Success, "Held at level 10 (2.0.0) by n1.");
        var release = (await smr.Json("status accounts")).Items("members")[0]["said"]!["release"];
        Assert.Equal(
            (FeatureLevels.Previous, FeatureLevels.Previous, FeatureLevels.Newest),
            (release.Number("feature_level"), release.Number("held_feature_level"), release.Number("supported_feature_level")));
        Assert.Contains(FeatureLevels.Previous, MeasuredLevels());
        await cluster.StopHost(1);

        await cluster.StartHost(1);
        await Shows("Feature level: 11 (2.1.0).");
        Assert.Equal(FeatureLevels.Newest, (await smr.Json("status orders"))["upgrade"].Number("min_feature_level"));
        await smr.Json("backup accounts --output", backup);
        (await smr.Run("entries", backup)).Expect(ExitCode.Success, "11 (2.1.0)");
        await smr.Json("verify", backup);
        await smr.Json("snapshot accounts");
        await cluster.StopHost(1);
        await smr.Json("inspect", cluster.FolderOf(1));
        await smr.Json("verify", cluster.FolderOf(1));

        await cluster.StartHost(1, Hold);
        (await Shows("Feature level: 11 (2.1.0).")).Expect(ExitCode.Success, "A rollback to 2.0.0 is not possible.");

        // A line without names applies to the group and to the region.
        Task<Outcome> Shows(string start) => Polling.Until(start, () => smr.Run("status"), run =>
            run.Code == ExitCode.Success && run.Lines.Any(line => line.StartsWith(start, StringComparison.Ordinal)));
    }

    [Fact]
    public void Refused_member_degrades_the_group()
    {
        GroupMember[] members = [new("n1", "here", "voter")];
        var leader = new GroupStatus { Group = "g", Node = "n1", Role = "Leader", Leader = "n1", Members = members, IsHealthy = true };

        Assert.Equal(HealthLevel.Healthy, HealthRules.Judge(new(members, [leader with { FormatWarning = "n2" }])).Level);
        Assert.Equal(HealthLevel.Degraded, HealthRules.Judge(new(members, [leader with { VersionWarning = "n2" }])).Level);
    }

    [Theory]
    [InlineData("""[{"group":"a","upgrade":{"notes":["x"]}},{"region":"b","upgrade":{"notes":["x","y"]}}]""", "^x,b: y$")]
    [InlineData("""[{"region":"b","health":"unavailable"}]""", "^$")]
    public void Notes_are_printed_once(string views, string expected) =>
        Assert.Matches(expected, string.Join(',', UpgradeNotes.Of([.. JsonNode.Parse(views)!.AsArray().OfType<JsonNode>()])));

    [Fact]
    public void Server_takes_the_hold_from_its_configuration_file()
    {
        using var folder = new TemporaryFolder();
        var file = Path.Combine(folder.Path, "node.conf");
        File.WriteAllText(file, Hold);

        var config = ServerConfig.Of(new() { Bind = IPAddress.Loopback, Host = "localhost", DataFolder = "d", ConfigFile = file });

        Assert.Equal(FeatureLevels.Previous, SmrSettings.Create(config).HeldFeatureLevel);
    }

    [Theory]
    [InlineData("akka:smr-upgrade:hold-feature-level", HoconAddMode.Append)]
    [InlineData("AKKA:SMR_UPGRADE:HOLD_FEATURE_LEVEL", HoconAddMode.Prepend)]
    public void Hosting_takes_the_hold_from_application_settings(string key, HoconAddMode mode)
    {
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new(key, "2.0.0")]).Build();

        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "held")
            .WithReplicatedActor<WarningTests.Notebook>("notes", static options => options.InMemory = true)
            .AddHocon(settings.GetSection("akka"), mode);

        Assert.Equal(FeatureLevels.Previous, SmrSettings.Create(akka.Configuration.Value).HeldFeatureLevel);
    }

    private static List<long> MeasuredLevels()
    {
        List<long> levels = [];
        using var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name == "smr.replica.feature_level")
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((_, level, _, _) => levels.Add(level));
        listener.Start();
        listener.RecordObservableInstruments();
        return levels;
    }
}
