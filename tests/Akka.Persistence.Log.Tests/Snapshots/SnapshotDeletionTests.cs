using Akka.Persistence.Log.Tests.Disks;
using Akka.Persistence.Log.Tests.Workloads;
using Xunit;

namespace Akka.Persistence.Log.Tests.Snapshots;

/// <summary>
/// An interrupted deletion must not make an older snapshot the latest, because the events after it may already be deleted.
/// </summary>
[Trait("Category", "Slow")]
public class SnapshotDeletionTests
{
    private static readonly Operation DeleteAll = new(OperationKind.DeleteSnapshots, Operation.Ids[0], 3, 0, 0);

    // The simulated disk lists files in creation order. Real disks list them in any order.
    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(3, 2, 1)]
    [InlineData(2, 3, 1)]
    public void Latest_snapshot_is_deleted_last(int first, int second, int third)
    {
        var saved = new SimulatedDisk();
        var model = Model.Empty;
        using (var subject = StorageUnderTest.On(saved))
        {
            foreach (var save in new[] { first, second, third }.Select(
                static number => DeleteAll with { Kind = OperationKind.SaveSnapshot, Number = number }))
            {
                subject.Execute(save);
                model = model.After(save);
            }
        }

        string[] allowed = [model.Describe(), model.After(DeleteAll).Describe()];
        for (var step = 1; ; step++)
        {
            var disk = saved.AfterPowerCut(null, step, Fault.Error);
            using (var subject = StorageUnderTest.On(disk))
            {
                if (Record.Exception(() => subject.Execute(DeleteAll)) is null)
                {
                    Assert.True(step > 3, $"It has ended after {step} steps.");
                    return;
                }
            }

            var killed = disk.AfterKill!;
            foreach (var next in Enumerable.Range(0, 16).Select(seed => killed.AfterPowerCut(new Random(seed))).Append(killed))
            {
                using var subject = StorageUnderTest.On(next);
                Assert.Contains(subject.Describe(), allowed);
            }
        }
    }
}
