using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests that the tool explains a restore that cannot start or is ignored.</summary>
[Trait("Category", "Slow")]
public sealed class FailedRestoreTests
{
    [Fact]
    public async Task Status_names_the_missing_file_of_a_group_and_the_node_without_the_file_of_a_region()
    {
        const string Group = "akka.smr.groups.accounts.restore-from = missing.backup";
        await using var cluster = new DepotCluster("") { InitialMembers = 2 };
        await cluster.StartHost(1, $"{Group}\nakka.smr.regions.orders.restore-from = missing.backup");
        await cluster.StartHost(2, Group);

        foreach (var smr in new[] { cluster.Through(1), cluster.Through(2) })
        {
            await Shows(smr, "status accounts", "The group can't be restored: the backup \"missing.backup\" can't be used");
            await Shows(smr, "status orders", "n1 has an unusable backup, n2 has no restore-from");
            await Shows(smr, "status", "missing.backup");
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Restore_onto_the_folder_of_an_earlier_restore_is_reported_as_ignored()
    {
        const string Restore = """
            akka.smr.groups.accounts.restore-from = accounts.backup
            akka.smr.regions.orders.restore-from = orders.backup
            """;
        await using var cluster = new DepotCluster("") { InitialMembers = 1 };
        var smr = cluster.Through(1);
        await StartAndBackUp("");
        cluster.LoseDisks(1);
        await StartAndBackUp(Restore);
        Assert.DoesNotContain(cluster.Log, IsIgnored);

        cluster.StartProcess(1, Restore);

        await Polling.Until("the group and the region warn", () => cluster.Log.Count(IsIgnored) >= 2);
        foreach (var name in new[] { "accounts", "orders" })
        {
            await Shows(smr, $"status {name}", $"{name} is degraded");
            await Shows(smr, $"status {name}", "backup\" is ignored");
            (await smr.Run("restored", Path.Combine(cluster.Folder, $"{name}.backup"))).Expect(ExitCode.Unhealthy, "is not restored");
        }

        async Task StartAndBackUp(string hocon)
        {
            cluster.StartProcess(1, hocon);
            await smr.Json("status --wait");
            foreach (var name in new[] { "accounts", "orders" })
            {
                (await smr.Run($"resume {name} --yes")).Expect(hocon.Length > 0 ? ExitCode.Success : ExitCode.Refused);
                await smr.Json($"backup {name} --yes --output", Path.Combine(cluster.Folder, $"{name}.backup"));
            }

            await cluster.Kill(1);
        }

        static bool IsIgnored(string line) => line.Contains("backup\" is ignored", StringComparison.Ordinal);
    }

    private static Task<Outcome> Shows(Tool smr, string line, string text) =>
        Polling.Until(text, () => smr.Run(line), run => run.Code == ExitCode.Unhealthy && run.Out.Contains(text, StringComparison.Ordinal));
}
