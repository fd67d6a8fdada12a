using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Extensibility;

/// <summary>
/// Judges the size of requests for a test kit that runs no group. Such a test need not have its nodes' configuration, so a
/// message is refused only if the test's configuration gives its limit. Any other message that may be too large causes a warning.
/// </summary>
[ExtensionApi]
internal sealed class TestSizeLimit
{
    private const string Key = "max-command-bytes";
    private const string Groups = "akka.smr.groups";
    private const string Regions = "akka.smr.regions";
    private const string GroupDefaults = "akka.smr.group";
    private const string RegionDefaults = "akka.smr.region.group";

    private readonly Type _tested;

    // The limits of all groups that the test may stand for.
    private readonly List<Limit> _limits;
    private readonly HashSet<string> _warned = new(StringComparer.Ordinal);

    private TestSizeLimit(Type tested, List<Limit> limits)
    {
        _tested = tested;
        _limits = limits;
    }

    /// <summary>Returns the limit of the groups whose <c>state-machine</c> is a type, or else of any group that may run it.</summary>
    public static TestSizeLimit OfStateMachine(Config config, Type machine)
    {
        var groups = Sections(config, Groups).ToLookup(group => config.GetString($"{group}.state-machine", "") ?? "");
        List<Limit> own =
        [
            .. from named in groups
               where named.Key.Length > 0 && Type.GetType(named.Key, throwOnError: false) == machine
               from section in named
               select LimitOf(config, [section, GroupDefaults]),
        ];
        return new TestSizeLimit(machine, own.Count > 0 ? own : LimitsOfAny(config, groups[""], [GroupDefaults]));
    }

    /// <summary>Returns the limit of a region's shards, or of any region's if the name is null.</summary>
    public static TestSizeLimit OfRegion(Config config, Type aggregate, string? region)
    {
        string[] defaults = [RegionDefaults, GroupDefaults];
        List<Limit> limits = region is null
            ? LimitsOfAny(config, Sections(config, Regions).Select(static section => $"{section}.group"), defaults)
            : [LimitOf(config, [$"{Section(Regions, region)}.group", .. defaults])];
        return new TestSizeLimit(aggregate, limits);
    }

    /// <summary>Returns the reason why a cluster would not send a message. Otherwise calls <see cref="Warn"/> and returns null.</summary>
    /// <param name="subject">Names the message, at the start of the reason.</param>
    /// <param name="bytes">The size of the message.</param>
    public string? Judge(string subject, int bytes)
    {
        if (_limits.TrueForAll(limit => limit.IsGiven && bytes > limit.Bytes))
        {
            var largest = _limits.MaxBy(static limit => limit.Bytes);
            return $"{subject} has {bytes} bytes, and the limit is {largest.Bytes}. If your nodes allow more, set {largest.Key} in the "
                + "test's configuration.";
        }

        Warn(subject, bytes);
        return null;
    }

    /// <summary>Writes a warning to the standard error if a message may be too large, once for each subject.</summary>
    private void Warn(string subject, int bytes)
    {
        var smallest = _limits.MinBy(static limit => limit.Bytes);
        if (bytes > smallest.Bytes && _warned.Add(subject))
        {
            Console.Error.WriteLine(
                $"Warning in the test of {_tested.Name}: {subject} has {bytes} bytes, but {smallest.Key} may allow only {smallest.Bytes}. "
                + "Check that your nodes allow more, and set their limit in the test's configuration.");
        }
    }

    // A group that is configured in code has no section, so the defaults count too. Any section may be another group's: it
    // can raise the limit, but a lower one only causes a warning.
    private static List<Limit> LimitsOfAny(Config config, IEnumerable<string> sections, string[] defaults)
    {
        List<Limit> limits = [.. sections.Select(section => LimitOf(config, [section, .. defaults]))];
        var fallback = LimitOf(config, defaults);
        var isLargest = limits.TrueForAll(limit => limit.Bytes < fallback.Bytes);
        return fallback.IsGiven || isLargest ? [.. limits, fallback] : limits;
    }

    /// <summary>Reads a group's limit from its sections, of which the first takes precedence.</summary>
    private static Limit LimitOf(Config config, string[] sections)
    {
        var key = $"{sections[0]}.{Key}";
        if (Bytes(Key) is > 0 and { } configured)
            return new Limit(configured, IsGiven: true, key);

        // Akka.Remote adds its default frame size to the configuration, so that value says nothing about the nodes.
        var frame = FrameBudget.MaxMessageBytes(config);
        var sessions = new SessionOptions();
        if (Bytes("sessions.max-name-bytes") is { } nameBytes)
            sessions = sessions with { MaxNameBytes = (int)nameBytes };
        return new Limit(new FrameBudget(frame).LargestCommand(sessions), IsGiven: frame != FrameBudget.DefaultFrameBytes, key);

        long? Bytes(string setting) =>
            sections.Select(section => config.GetByteSize($"{section}.{setting}", null)).FirstOrDefault(static bytes => bytes is not null);
    }

    private static IEnumerable<string> Sections(Config config, string parent) =>
        config.HasPath(parent) ? config.GetConfig(parent).AsEnumerable().Select(child => Section(parent, child.Key)) : [];

    private static string Section(string parent, string name) =>
        name.Contains('.', StringComparison.Ordinal) ? $"{parent}.\"{name}\"" : $"{parent}.{name}";

    /// <summary>A group's limit, and the key that sets it. If it is not given, it is that of the default frame size.</summary>
    private readonly record struct Limit(long Bytes, bool IsGiven, string Key);
}
