using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cluster.Tests.Corruption;

/// <summary>Corrupts each kind of file of a running or killed process. <see cref="Cells"/> chooses how many of the cases run.</summary>
[Collection(TestCollections.Processes)]
public sealed class CorruptionTests(ITestOutputHelper output)
{
    private static readonly string[] States = ["running", "killed"];

    [Fact]
    [Trait("Category", "Long")]
    public async Task Member_with_corrupt_storage_repairs_itself_and_the_history_is_linearizable()
    {
        List<string> failures = [];
        foreach (var storage in Target.ByStorage.Keys.Where(static name => name != "postgres" || PostgreSqlServer.IsAvailable))
        {
            var cells = new Queue<Cell>(
                from target in Target.ByStorage[storage]
                from damage in Damage.All
                from state in States
                let cell = new Cell($"{storage}, {target.Name}, {damage}, {state}", target, damage, Kills: state == "killed")
                where (cell.Kills || !target.NeedsKill) && Cells.IsChosen(cell.Name)
                select cell);
            while (cells.Count > 0)
                await RunWhileHealthy(storage, cells, failures);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    [PostgreSqlFact]
    [Trait("Category", "Long")]
    public async Task Member_with_a_corrupt_row_in_PostgreSQL_repairs_itself()
    {
        await using var group = new CorruptedGroup("postgres");

        Assert.NotEqual(CorruptedGroup.NeedsOperator, await group.Run(Target.ByStorage["postgres"][0], Damage.FlippedBit, kills: true));
    }

    /// <summary>Runs cells on one group, so that each also checks what the repairs before it have left.</summary>
    private async Task RunWhileHealthy(string storage, Queue<Cell> cells, List<string> failures)
    {
        await using var group = new CorruptedGroup(storage);
        while (cells.TryDequeue(out var cell))
        {
            var result = "";
            var failure = await Record.ExceptionAsync(async () => result = await group.Run(cell.Target, cell.Damage, cell.Kills));
            if (failure is not null)
            {
                result = $"{failure}\n{group.Victim.Process.Describe()}";
                failures.Add($"{cell.Name}: {failure.Message}");
            }

            output.WriteLine($"{cell.Name}: {result}");
            if (failure is not null || result == CorruptedGroup.NeedsOperator)
                return;
        }
    }

    private sealed record Cell(string Name, Target Target, Damage Damage, bool Kills);
}
