using Akka.Actor;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Keeps this node's commands from a shard until the shard has the subscriptions of this node's subscribers that start now. Otherwise a
/// node that starts later could subscribe first, after the events of those commands.
/// </summary>
internal sealed class StartingSubscribers(IActorRef region)
{
    // For each subscriber, the shards that were asked, each with true once it has the subscription.
    private readonly List<(Starting Subscriber, Dictionary<int, bool> Shards)> _starting = [];

    /// <summary>A message to the region's actor.</summary>
    internal interface IMessage : INoSerializationVerificationNeeded;

    /// <summary>Returns true if a shard may get commands. Otherwise it sees to it that the shard gets the missing subscriptions.</summary>
    public bool AreSubscribedTo(int shard)
    {
        var areAll = true;
        foreach (var (subscriber, shards) in _starting)
        {
            if (shards.TryAdd(shard, false))
                _ = Subscribe(subscriber, shard);
            areAll &= shards[shard];
        }

        return areAll;
    }

    /// <summary>Returns true if a shard was asked for a subscription, and has not confirmed it.</summary>
    public bool Awaits(int shard) => _starting.Exists(one => !one.Shards.GetValueOrDefault(shard, true));

    public void Handle(IMessage message)
    {
        if (message is Starting subscriber)
            _starting.Add((subscriber, []));
        else if (message is Started started)
            _starting.RemoveAll(one => one.Subscriber == started.Subscriber);
        else if (message is Subscribed subscribed)
            _starting.Find(one => one.Subscriber == subscribed.Subscriber).Shards?[subscribed.Shard] = true;
    }

    private async Task Subscribe(Starting subscriber, int shard)
    {
        await subscriber.Subscribe(shard).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        region.Tell(new Subscribed(subscriber, shard), ActorRefs.NoSender);
    }

    /// <summary>Announces a subscriber.</summary>
    /// <param name="Subscribe">Completes when a shard, whose proxy has been started, has the subscription, or needs none.</param>
    internal sealed record Starting(Func<int, Task> Subscribe) : IMessage;

    /// <summary>Tells that a subscriber has its first positions in all shards, or has stopped.</summary>
    internal sealed record Started(Starting Subscriber) : IMessage;

    private sealed record Subscribed(Starting Subscriber, int Shard) : IMessage;
}
