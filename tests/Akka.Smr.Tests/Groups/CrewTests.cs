using Akka.Dispatch;
using Akka.Event;
using Akka.Smr.Runtime;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests worker pools that hand work to each other without waking a thread. An endless watch interval ensures that polling cannot hide a
/// missed wake-up.
/// </summary>
public sealed class CrewTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Endless = TimeSpan.FromDays(1);

    private readonly List<BlockingWorkerPool> _crews = [];

    public void Dispose() => _crews.ForEach(static crew => crew.End());

    [Theory]
    [InlineData(true, true, "teller_1")]
    [InlineData(true, false, "told_1")]
    [InlineData(false, true, "told_1")]
    public async Task A_thread_goes_on_with_the_work_that_it_gives_if_both_crews_pass_turns(bool tellerPasses, bool toldPasses, string expected)
    {
        var (teller, told) = (Hire("teller", tellerPasses ? Endless : null), Hire("told", toldPasses ? Endless : null));

        Assert.Equal(expected, await Give(teller, () => Give(told, ThreadName)).Unwrap().WaitAsync(Patience));
    }

    [Fact]
    public async Task A_turn_that_waits_for_the_work_that_it_has_given_does_not_wait_for_ever()
    {
        var (teller, told) = (Hire("teller", Endless), Hire("told", BlockingWorkerPool.Watch));
        for (var i = 0; i < 3; i++)
            Assert.True(await Give(teller, () => Give(told, ThreadName).Wait(Patience)));
    }

    [Fact]
    public async Task Who_has_work_of_its_own_crew_wakes_the_other_one()
    {
        var (teller, told) = (Hire("teller", Endless), Hire("told", Endless));

        var (given, own) = await Give(teller, () => (Give(told, ThreadName), Give(teller, ThreadName)));

        Assert.Equal(["told_1", "teller_1"], await Task.WhenAll(given, own).WaitAsync(Patience));
    }

    [Fact]
    public async Task For_more_than_a_few_turns_a_thread_is_woken()
    {
        var (teller, told) = (Hire("teller", Endless), Hire("told", Endless));

        Assert.True(await Give(teller, () => Task.WaitAll([.. Enumerable.Range(0, BlockingWorkerPool.MostPassed + 1).Select(_ => Give(told, ThreadName))], Patience)));
    }

    [Fact]
    public async Task A_third_crew_is_woken()
    {
        var (teller, second, third) = (Hire("teller", Endless), Hire("second", Endless), Hire("third", Endless));

        var (passed, woken) = await Give(teller, () => (Give(second, ThreadName), Give(third, ThreadName)));

        Assert.Equal(["teller_1", "third_1"], await Task.WhenAll(passed, woken).WaitAsync(Patience));
    }

    [Fact]
    public void A_crew_without_work_keeps_no_watch()
    {
        var crew = Hire("idle", TimeSpan.FromMilliseconds(1));

        Assert.True(SpinWait.SpinUntil(() => !crew.IsWatched, Patience));
    }

    /// <summary>With the short interval, wake-ups race with the end of a watch.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public void No_work_is_lost_however_it_goes_from_crew_to_crew(int watchMilliseconds)
    {
        BlockingWorkerPool[] crews = [.. Enumerable.Range(1, 3).Select(threads => Hire($"crew-{threads}", TimeSpan.FromMilliseconds(watchMilliseconds), threads)), Hire("apart", null)];
        for (var seed = 0; seed < 2000; seed++)
        {
            using var left = new CountdownEvent(1);
            Branch(left, seed, depth: 4);
            Assert.True(left.Wait(Patience), $"seed {seed}");
        }

        void Branch(CountdownEvent left, int seed, int depth)
        {
            var chance = new Random(seed);
            for (var turns = depth > 0 ? chance.Next(5) : 0; turns > 0; turns--)
            {
                var next = chance.Next();
                left.AddCount();
                crews[chance.Next(crews.Length)].Take(new ActionRunnable(() => Branch(left, next, depth - 1)));
            }

            left.Signal();
        }
    }

    private static string ThreadName() => Thread.CurrentThread.Name!;

    private static Task<T> Give<T>(BlockingWorkerPool crew, Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(crew.Take(new ActionRunnable(() => done.SetResult(work()))));
        return done.Task;
    }

    /// <summary>Creates a pool that has already run work. With an endless interval, waits until one of its threads is watching.</summary>
    private BlockingWorkerPool Hire(string id, TimeSpan? watch, int threads = 1)
    {
        var crew = new BlockingWorkerPool(id, threads, watch, new EventStream(debug: false));
        _crews.Add(crew);
        Assert.True(Give(crew, ThreadName).Wait(Patience));
        Assert.True(watch != Endless || SpinWait.SpinUntil(() => crew.IsWatched, Patience));
        return crew;
    }
}
