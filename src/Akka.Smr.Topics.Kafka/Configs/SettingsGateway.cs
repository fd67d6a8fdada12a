using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Kafka.Configs;

/// <summary>Topics with their stated settings, and whether the group's feature level allows any.</summary>
internal sealed record StoredSettings(bool HasAdministration, Dictionary<string, (TopicEntry Topic, StatedSettings Stated)> Topics);

/// <summary>Reads the settings of topics in as many queries as they need.</summary>
internal sealed class SettingsGateway(TopicsGateway topics)
{
    public const string NeedsUpgrade = "that needs feature level 8. Upgrade all members, and remove any hold on the level";

    // A topic's settings take at most 3 KiB.
    private const int TopicsPerQuery = 16;

    /// <summary>Returns those of the named topics that exist, and possibly others.</summary>
    public async Task<StoredSettings> Read(IEnumerable<string> names)
    {
        var (found, valid) = (new StoredSettings(true, []), names.Where(Limits.IsTopicName).Distinct().ToList());
        foreach (var part in valid.DefaultIfEmpty("").Chunk(TopicsPerQuery))
        {
            var page = await topics.Query<TopicPage>(new ListTopics { Names = { part }, WithStated = true }).ConfigureAwait(false);
            if (!page.HasAdministration)
            {
                var plain = await topics.Topics(valid).ConfigureAwait(false);
                return new(false, plain.ToDictionary(static topic => topic.Name, static topic => (topic, new StatedSettings())));
            }

            foreach (var pair in page.Topics.Zip(page.Stated))
                found.Topics[pair.First.Name] = pair;
        }

        return found;
    }
}
