using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that a site of the previous release and a current one can each be the other's standby.</summary>
[Collection(TestCollections.IdleProcesses)]
[Hazard(60)]
public sealed class SiteUpgradeTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Sites_of_both_versions_switch_over_and_the_level_waits_for_the_standby()
    {
        using var folder = new TemporaryFolder();
        using var released = new ReleasedVersion(TestProgram.Market);
        ReleasedVersion.UnpackFolders("8417ec7c", folder.Path);
        var ports = FreePorts.Take(6);
        await using ApplicationNode east = new(folder.Path, ports, 4), west = new(folder.Path, ports, 5);
        east.Start(TestProgram.Market.Current);
        west.Start(released.Program);
        await west.Run("sell 3");
        await east.Run("sold 3");

        await east.Run("switch-over");
        await east.Run("sell 4");
        await west.Run("sold 4");
        await west.Run("switch-over");
        await west.Run("sell 5");
        await east.Run("sold 5");
        await east.Run("switch-over");
        Assert.Equal($"{ReleasedVersion.PreviousLevel}", await east.Run("level"));

        await west.Stop();
        west.Start(TestProgram.Market.Current);
        await Polling.Until("the level has risen", () => east.Run("level"), static level => level == $"{ReleasedVersion.CurrentLevel}");
        await east.Run("sell 6");
        await west.Run("sold 6");
    }
}
