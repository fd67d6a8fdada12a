using System.Text;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Topics.Model;

/// <summary>Checks the names that callers of the native client pass.</summary>
internal static class Names
{
    public static void CheckTopic(string topic)
    {
        ArgumentException.ThrowIfNullOrEmpty(topic);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(topic.Length, Limits.TopicNameLength);
    }

    public static void CheckGroup(string group)
    {
        ArgumentException.ThrowIfNullOrEmpty(group);
        Identifiers.ThrowIfMalformed(group, "consumer group name");
        if (Encoding.UTF8.GetByteCount(group) is > Limits.GroupNameBytes and var bytes)
            throw new ArgumentException($"The group's name has {bytes} bytes. Use at most {Limits.GroupNameBytes}.", nameof(group));
    }
}
