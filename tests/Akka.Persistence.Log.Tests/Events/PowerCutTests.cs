using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Tests.Disks;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>Injects every disk fault at every step. Acknowledged operations must survive, and unacknowledged ones must be atomic.</summary>
[Trait("Category", "Slow")]
public abstract class PowerCutTests
{
    private readonly JournalOptions _options;
    private readonly int _operations;

    private protected PowerCutTests(JournalOptions options, int operations) => (_options, _operations) = (options, operations);

    [Fact]
    public void Acknowledged_operations_survive_a_power_cut_at_any_step()
    {
        for (var step = 1; ; step++)
        {
            var disk = new SimulatedDisk { FaultAt = step, Fault = Fault.PowerCut };
            var states = Run(disk, seed: 1);
            if (!disk.IsDead)
                break;
            // Unflushed data is lost entirely or in part.
            foreach (var random in new[] { null, new Random(step), new Random(-step) })
                AssertIsOneOf(states, disk.AfterPowerCut(random), $"step {step}");
        }
    }

    [Theory]
    [InlineData(Fault.Error)]
    [InlineData(Fault.Full)]
    [InlineData(Fault.ShortWrite)]
    [Trait("Category", "Long")]
    public void Acknowledged_operations_survive_an_IO_error_at_any_step(Fault fault)
    {
        for (var step = 1; ; step++)
        {
            var disk = new SimulatedDisk { FaultAt = step, Fault = fault };
            var states = Run(disk, seed: 2);
            if (disk.Steps < step)
                break;
            AssertIsOneOf(states, disk, $"step {step}, while it runs");
            AssertIsOneOf(states, disk.AfterPowerCut(null), $"step {step}, after a power cut");
            AssertRecoveredStateIsDurable(disk.AfterKill, $"step {step}");
        }
    }

    /// <summary>
    /// Runs operations until the power fails. The outcome of an earlier failed operation is resolved by reading the state.
    /// </summary>
    private List<Model> Run(SimulatedDisk disk, int seed)
    {
        using var subject = StorageUnderTest.On(disk, _options);
        var model = Model.Empty;
        foreach (var operation in Operation.Mixed(_operations, seed))
        {
            var next = model.After(operation);
            try
            {
                subject.Execute(operation);
            }
            catch (Exception) when (disk.IsDead)
            {
                return [model, next];
            }
            catch (IOException)
            {
                if (subject.Describe() == model.Describe())
                    continue;
            }

            model = next;
        }

        return [model];
    }

    /// <summary>
    /// If a process is killed after a failed call, the next process can see data that is not on the disk. Everything that this next process
    /// reads must then be durable.
    /// </summary>
    private void AssertRecoveredStateIsDurable(SimulatedDisk? killed, string when)
    {
        if (killed is null)
            return;
        using var first = StorageUnderTest.On(killed, _options);
        var found = first.Describe();
        var cut = killed.AfterPowerCut(null);
        using var second = StorageUnderTest.On(cut, _options);
        Assert.True(found == second.Describe(), $"{when}: read\n{found}\nand lost some of it");
    }

    private void AssertIsOneOf(List<Model> states, SimulatedDisk disk, string when)
    {
        using var subject = StorageUnderTest.On(disk, _options);
        var found = subject.Describe();
        Assert.True(
            states.Exists(state => state.Describe() == found),
            $"{when}: found\n{found}\nand not\n{string.Join("\nor\n", states.Select(static state => state.Describe()))}");
    }
}

/// <summary>Runs the tests on a journal in SQLite.</summary>
[Trait("Category", "Slow")]
public sealed class SqlitePowerCutTests() : PowerCutTests(Formats.Sqlite, operations: 12);

/// <summary>Runs the tests on a journal in segments.</summary>
[Trait("Category", "Slow")]
public sealed class SegmentPowerCutTests() : PowerCutTests(Formats.SmallSegments, operations: 24);
