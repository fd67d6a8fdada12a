using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Released;

/// <summary>Checks that the current build of each release's application opens what that release has stored.</summary>
[Collection(TestCollections.IdleProcesses)]
[Hazard(60)]
public sealed class StoredApplicationTests
{
    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_and_backup_of_1_0_0_open_after_a_crash() => Check("1fa5962", TestProgram.Shop, ports: 3);

    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_and_backups_of_1_1_0_open_after_a_crash() => Check("8417ec7c", TestProgram.Market, ports: 6);

    [Fact]
    [Trait("Category", "Long")]
    public Task Folders_backup_and_archive_of_1_2_0_open_after_a_crash() => Check("5b6daad6", TestProgram.Harbor, ports: 9);

    [Fact]
    public Task Folders_backup_and_archive_of_1_3_0_open_after_a_crash() => Check("6a11dbfe", TestProgram.Warehouse, ports: 0);

    [Fact]
    public async Task Folders_slots_backup_and_archive_of_1_4_0_open_after_a_crash()
    {
        var lines = await Check("ed3995bc", TestProgram.Mall, ports: 0);

        Assert.Equal(PostgreSqlServer.IsAvailable, lines.Contains("ok       slots: states"));
    }

    /// <summary>Returns the program's output, which has a line for each comparison.</summary>
    private static async Task<IReadOnlyList<string>> Check(string version, TestProgram program, int ports)
    {
        using var folder = new TemporaryFolder();
        ReleasedVersion.UnpackFolders(version, folder.Path);

        await using var check = StoreProcess.Start(program.Current, null, ["check", folder.Path, string.Join(',', FreePorts.Take(ports))]);

        var exitCode = await check.WaitForExit(3 * Polling.DefaultTimeout);
        Assert.True(exitCode == 0 && check.Output.Contains("0 differences"), string.Join('\n', check.Output));
        return check.Output;
    }
}
