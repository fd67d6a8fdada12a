using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Benchmarks.Aging;

/// <summary>The calls of an <see cref="AgingCase"/>. A subclass may use only the packages that its program has.</summary>
internal abstract class AgingLoad(IServiceProvider host, string group)
{
    protected static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    protected ActorSystem Actors { get; } = host.GetRequiredService<ActorSystem>();

    protected ConcurrentBag<Task> Readers { get; } = [];

    protected Smr Node => Smr.Get(Actors);

    /// <summary>Repeats a call while it is rejected or unanswered, and throws its failure if that lasts.</summary>
    public static async Task Retry(Func<Task> call)
    {
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(50))
        {
            try
            {
                await call();
                return;
            }
            catch (Exception thrown) when (thrown is SmrRejectedException or SmrUnknownOutcomeException or TimeoutException
                && Stopwatch.GetElapsedTime(start) < Patience)
            {
                // A saturated or recovering node answers later.
            }
        }
    }

    public abstract Task Operate(int number, bool hasKey);

    public virtual Task StartReader(int number) => Task.CompletedTask;

    /// <summary>Throws if a reader has ended, which would make the operations cheaper.</summary>
    public void CheckReaders()
    {
        if (Readers.FirstOrDefault(static reader => reader.IsCompleted) is { } ended)
            throw new InvalidOperationException("A reader has ended.", ended.Exception);
    }

    /// <summary>Waits until a member has applied all that this node knows to be committed, and has all events.</summary>
    public virtual Task AwaitMember(string name) => AwaitMember(name, Node.Client(group));

    // The copy may outlast the call, so the member's status decides.
    public virtual Task AddMember(string name, string address) => Until(async () =>
        (await Node.Client(group).AddLearner(name, address)).IsDone || (await Node.Status(group)).Members.Any(one => one.Name == name));

    protected static async Task AwaitMember(string name, SmrClient client)
    {
        var committed = (await client.Status()).CommitIndex;
        await Until(async () => (await client.Status()).Members.FirstOrDefault(one => one.Name == name) is { } member
            && await client.StatusOf(member) is { IsReplaying: false, IsCountingEvents: false, MissingEvents: 0 } status
            && status.AppliedIndex >= committed);
    }

    protected static async Task Until(Func<Task<bool>> condition)
    {
        while (!await condition())
            await Task.Delay(100);
    }
}
