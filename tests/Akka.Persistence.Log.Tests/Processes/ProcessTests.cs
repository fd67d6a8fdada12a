using System.Globalization;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Processes;

/// <summary>Tests that need a separate process.</summary>
[Trait("Category", "Slow")]
public sealed class ProcessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("sqlite")]
    [InlineData("segments")]
    public async Task Acknowledged_operations_survive_a_kill_at_any_moment(string format)
    {
        const int seed = 3;
        var random = new Random(seed);
        var done = 0;
        for (var round = 0; round < 6; round++)
        {
            using var worker = Program.Start("work", _folder.Path, $"{seed}", $"{done}", format);
            for (var lines = random.Next(1, 100); lines > 0; lines--)
                await worker.ReadLine();
            await worker.Kill();
            // Operations that the worker reported before it was killed also count.
            done = int.Parse(worker.Output[^1], CultureInfo.InvariantCulture);

            var model = Operation.From(seed).Take(done).Aggregate(Model.Empty, static (before, operation) => before.After(operation));
            var next = model.After(Operation.From(seed).ElementAt(done));
            var found = Find(format);
            Assert.True(
                found == model.Describe() || found == next.Describe(),
                $"After {done} operations there is\n{found}\nand not\n{model.Describe()}\nor\n{next.Describe()}");
            if (found != model.Describe())
                done++;
        }
    }

    [Theory]
    [InlineData("sqlite")]
    [InlineData("segments")]
    public async Task Second_process_on_one_folder_is_rejected_with_the_remedy(string format)
    {
        var folder = new LogFolder(_folder.Path, Formats.Named(format), PhysicalDisk.Instance);
        try
        {
            await folder.Events.HighestOf("p");
            Assert.Contains(
                "give each node a folder of its own: akka.persistence.log.folder",
                await Program.Run([], "work", _folder.Path, "1", "0", format),
                StringComparison.Ordinal);
        }
        finally
        {
            folder.Dispose();
        }
    }

    [Fact]
    public async Task Writes_complete_while_the_thread_pool_is_blocked()
    {
        using var blocked = Program.Start("blocked", _folder.Path);
        Assert.Equal("50 of 50", await blocked.ReadLine());
    }

    private string Find(string format)
    {
        var folder = new LogFolder(_folder.Path, Formats.Named(format), PhysicalDisk.Instance);
        try
        {
            using var subject = new StorageUnderTest(folder.Events, folder.Snapshots);
            return subject.Describe();
        }
        finally
        {
            folder.Dispose();
        }
    }
}
