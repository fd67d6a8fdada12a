using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that the current build of each release's application opens what that release has stored.</summary>
[Collection(nameof(BusyReleases))]
[Hazard(60)]
public sealed class StoredApplicationTests
{
    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_and_backup_of_1_0_0_open_after_a_crash() => Check("1fa5962", TestProgram.Shop, Ports(3));

    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_and_backups_of_1_1_0_open_after_a_crash() => Check("8417ec7c", TestProgram.Market, Ports(6));

    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_backup_and_archive_of_1_2_0_open_after_a_crash() => Check("5b6daad6", TestProgram.Harbor, Ports(9));

    [Fact]
    public Task Folders_backup_and_archive_of_1_3_0_open_after_a_crash() => Check("6a11dbfe", TestProgram.Warehouse);

    [Fact]
    public async Task Folders_slots_backup_and_archive_of_1_4_0_open_after_a_crash()
    {
        var lines = await Check("ed3995bc", TestProgram.Mall);

        Assert.Equal(PostgreSqlServer.IsAvailable, lines.Contains("ok       slots: states"));
    }

    [Fact]
    public async Task Folders_slots_backup_and_archive_of_2_0_0_open_after_a_crash()
    {
        var hasPromotedServer = PostgreSqlServer.IsAvailable && PostgreSqlServer.Programs is not null;
        var servers = new PrimaryAndStandby();
        try
        {
            await servers.InitializeAsync();
            if (hasPromotedServer)
                await servers.FailOver();
            string[] promoted = hasPromotedServer ? [$"Host=127.0.0.1;Port={servers.StandbyPort};Username=postgres"] : [];

            var lines = await Check("369a5287", TestProgram.Hotel, promoted);

            Assert.Equal(PostgreSqlServer.IsAvailable, lines.Contains("ok       held slot: states"));
            Assert.Equal(PostgreSqlServer.IsAvailable, lines.Contains("ok       slots on timeline 1: warnings of a failover"));
            Assert.Equal(hasPromotedServer, lines.Contains("ok       slots on timeline 2: warnings of a failover"));
        }
        finally
        {
            await servers.DisposeAsync();
        }
    }

    private static string Ports(int count) => string.Join(',', FreePorts.Take(count));

    /// <summary>Returns the program's output, which has a line for each comparison.</summary>
    private static async Task<IReadOnlyList<string>> Check(string version, TestProgram program, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        ReleasedVersion.UnpackFolders(version, folder.Path);

        await using var check = StoreProcess.Start(program.Current, null, ["check", folder.Path, .. arguments]);

        var exitCode = await check.WaitForExit(4 * Polling.DefaultTimeout);
        Assert.True(exitCode == 0 && check.Output.Contains("0 differences"), string.Join('\n', check.Output));
        return check.Output;
    }
}
