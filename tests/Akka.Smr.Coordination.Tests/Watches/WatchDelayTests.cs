using Akka.Configuration;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Support;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Watches;

/// <summary>Tests in virtual time how soon the watches of followers report a change that no other write follows.</summary>
public sealed class WatchDelayTests
{
    private static readonly string[] Members = ["n1", "n2", "n3"];

    [Theory]
    [InlineData("group", 3)]
    [InlineData("groups.coordination", 1)]
    public void Followers_delay_a_change_only_if_the_section_of_the_store_says_so(string section, int prompt) =>
        SimulatedWorld.Run(1, world =>
        {
            var nodes = new SimulatedNodes(world, ConfigurationFactory.ParseString($"akka.smr.{section}.raft.commit-news-delay = 90 ms"));
            world.RunFor(TimeSpan.FromSeconds(5));

            // One of the writes may happen just before a heartbeat, which also reports the commit.
            Assert.Equal(prompt, Enumerable.Range(0, 3).Min(round => CountPromptWatches($"key-{round}")));

            int CountPromptWatches(string key)
            {
                var options = new WatchOptions { FromRevision = nodes.Await(nodes["n1"].Keys.Put("other", "0")) };
                var changes = Array.ConvertAll(
                    Members, node => nodes[node].Keys.Watch(key, options).GetAsyncEnumerator().MoveNextAsync().AsTask());

                // The receipt that follows the first write after a pause would report the commit as well.
                world.RunFor(TimeSpan.FromSeconds(1));
                nodes.Await(nodes["n1"].Keys.Put("other", "1"));
                world.RunFor(TimeSpan.FromMilliseconds(30));
                nodes.Await(nodes["n1"].Keys.Put(key, "1"));
                world.RunFor(TimeSpan.FromMilliseconds(8));
                return changes.Count(static change => change.IsCompletedSuccessfully);
            }
        });
}
