using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Backups;

/// <summary>A group outside regions, or a region. A group and a region may have the same name.</summary>
internal readonly record struct RestoreTarget(string Name, bool IsRegion)
{
    /// <summary>The path of its section. Without a name, that is the section of the defaults.</summary>
    public string Section => Name.Length == 0 ? $"akka.smr.{Kind}"
        : Name.Contains('.', StringComparison.Ordinal) ? $"akka.smr.{Kind}s.\"{Name}\""
        : $"akka.smr.{Kind}s.{Name}";

    public WarningOwner WarningOwner => this == ArchiveFolder.Cluster ? WarningOwner.Cluster : new(Name, IsRegion);

    private string Kind => IsRegion ? "region" : "group";

    public static RestoreTarget Of(GroupSettings settings) => new(settings.Owner, settings.Region.Length > 0);

    public override string ToString() => Name.Length == 0 ? Kind : $"{Kind} \"{Name}\"";
}

/// <summary>
/// Finds the restore settings of a node that have no effect. It is asked only before an empty group or region is bootstrapped, so a setting
/// that is left over on used storage stops nothing. Thread-safe.
/// </summary>
internal sealed class RestoreAudit : IExtension
{
    private const string Key = "restore-from";

    // Names that differ in more characters than this are not taken for misspellings of each other.
    private const int MaxTypos = 2;

    private readonly List<(RestoreTarget Target, string File)> _configured;
    private readonly HoconValue? _groupDefaults;
    private readonly ConcurrentDictionary<RestoreTarget, string> _started = new();
    private readonly ConcurrentDictionary<RestoreTarget, DateTimeOffset?> _times = new();
    private readonly ConcurrentDictionary<RestoreTarget, bool> _emptyAtStart = new();
    private readonly ConcurrentDictionary<(string Url, DateTimeOffset? Time), bool> _preparedUrls = new();
    private readonly ConcurrentDictionary<string, BackupManifest> _manifests = new(StringComparer.Ordinal);

    /// <param name="config">The configuration of the actor system.</param>
    public RestoreAudit(Config config)
    {
        var smr = config.GetValue("akka.smr");
        _groupDefaults = smr?.GetChildObject("group");
        var sections = Sections(smr, "groups", isRegion: false).Concat(Sections(smr, "regions", isRegion: true))
            .Append((Target: new RestoreTarget("", IsRegion: true), Values: smr?.GetChildObject("region")));
        _configured =
        [
            .. from section in sections
               let file = TextOf(section.Values, Key)
               where file is not null
               select (section.Target, ValueText.ExpandHome(file)),
        ];
    }

    public static RestoreAudit Of(ActorSystem system) => PerSystem.Get(system, static system => new RestoreAudit(system.Settings.Config));

    /// <summary>Records that a group or region has started on this node, with its <c>restore-from</c> or an empty string.</summary>
    /// <remarks>It reads each URL once on the caller's thread, so that the actors find a result when they first ask.</remarks>
    public void OnStarted(RestoreTarget target, string file, DateTimeOffset? time)
    {
        foreach (var (owner, url) in _configured.Append((Target: target, File: file)).Where(static each => BackupUrl.IsUrl(each.File)))
        {
            if (BackupUrl.ProblemOf(url) is { } problem)
                throw new ConfigurationException($"{owner.Section}.{Key}: {problem}");
            var at = url == file ? time : null;
            if (_preparedUrls.TryAdd((url, at), true))
                RestorePoint.Prepare(url, at);

            // The shards are restored from the segment that the region has found.
            if (target.IsRegion && BackupMark.TryOpen(url, at) is { } point && _preparedUrls.TryAdd((point.Location, null), true))
                RestorePoint.Prepare(point.Location, time: null);
        }

        (_times[target], _started[target]) = (time, file);
    }

    /// <summary>Returns the time in the <c>restore-at</c> with which a group or region has started; null if it has none.</summary>
    public DateTimeOffset? TimeOf(RestoreTarget target) => _times.GetValueOrDefault(target);

    /// <summary>Returns the <c>restore-from</c> with which a group or region has started; empty if it has none.</summary>
    public string FileOf(RestoreTarget target) => _started.GetValueOrDefault(target, "");

    /// <summary>Returns true if this node restores others, and an empty <c>restore-from</c> in the target's section exempts it.</summary>
    public bool IsExemptFromRestore(RestoreTarget target) => _configured.Contains((target, ""))
        && (TextOf(_groupDefaults, Key) is { Length: > 0 } || _configured.Exists(static section => section.File.Length > 0));

    /// <summary>Records that a group, or the coordinator group of a region, had no data on this node.</summary>
    public void OnEmptyAtStart(RestoreTarget target) => _emptyAtStart[target] = true;

    public bool WasEmptyAtStart(RestoreTarget target) => _emptyAtStart.ContainsKey(target);

    /// <summary>
    /// Returns the setting that keeps a group or region without <c>restore-from</c> from starting empty, with the remedy; null if there is
    /// none. The answer changes when the group or region of that setting starts.
    /// </summary>
    /// <param name="target">The group or region.</param>
    /// <param name="settings">The settings of the group, or of the region's groups.</param>
    public string? ObstacleFor(RestoreTarget target, GroupSettings settings)
    {
        var own = _configured.Find(section => section.Target == target).File;
        if (own is { Length: > 0 } && !settings.HasParsedRestoreFrom)
        {
            return $"{target.Section}.{Key} = \"{own}\" has no effect, because the settings of the {target} were created in code. "
                + "Read them from the configuration with Create, or set their RestoreFrom. To start empty, remove the key.";
        }

        if (settings.HasParsedRestoreFrom)
            return null;
        var misplaced = own is null ? _configured.Find(section => IsMeantFor(target, section.Target, section.File)) : default;
        if (misplaced.File is { } file)
        {
            return $"{misplaced.Target.Section}.{Key} = \"{file}\" has no effect, because no {misplaced.Target} has started on this node, "
                + $"and the {target} would start empty. To restore it, set {target.Section}.{Key} instead. To start it empty, remove "
                + $"that key or set {target.Section}.{Key} = \"\".";
        }

        if (TimeOf(target) is { } time)
        {
            var isDefault = time == Timestamps.Parse(TextOf(_groupDefaults, "restore-at") ?? "");
            if (WithoutFile(target, "restore-at", $"\"{Timestamps.Show(time)}\"", isDefault ? null : target.Section) is { } unused)
                return unused;
        }

        // A region does not read an index from the defaults of groups.
        return WithoutFile(target, "restore-at", target.IsRegion ? DefaultOf("restore-at") : settings.RestoreAt)
            ?? WithoutFile(target, "restore-revision", settings.RestoreRevision);
    }

    /// <summary>
    /// Returns the reason why a group or region cannot be restored from a file that it has inherited from the defaults of groups; null if
    /// there is none.
    /// </summary>
    public string? ObstacleToInheritedFile(RestoreTarget target, string file)
    {
        if (TextOf(_groupDefaults, Key) is not { } inherited || ValueText.ExpandHome(inherited) != file
            || _configured.Exists(section => section.Target == target))
            return null;
        if (target.IsRegion)
        {
            var index = DefaultOf("restore-at");
            return index == 0
                ? null
                : $"akka.smr.group.restore-at = {index} has no effect on the {target}, which is restored as a whole. Remove the key, or "
                    + "move it to the section of the group that it is meant for, akka.smr.groups.NAME.";
        }

        // The backup of a single group can be restored under any name, so the default would give its state to every group.
        return ManifestOf(file, TimeOf(target)) is { Region: null, Groups: [{ Name: var name }] } && name != target.Name
            && _started.ContainsKey(new RestoreTarget(name, IsRegion: false))
                ? $"akka.smr.group.{Key} = \"{file}\" is a backup of the group \"{name}\", and the {target} would get a copy of its state. "
                    + $"Set {target.Section}.{Key} to its own backup, or to \"\" to start it empty."
                : null;
    }

    private static IEnumerable<(RestoreTarget Target, HoconValue? Values)> Sections(HoconValue? smr, string parent, bool isRegion) =>
        (smr?.GetChildObject(parent)?.GetObject()?.Items ?? []).OrderBy(static item => item.Key, StringComparer.Ordinal)
            .Select(item => (new RestoreTarget(item.Key, isRegion), (HoconValue?)item.Value));

    private static string? TextOf(HoconValue? section, string key) =>
        section?.GetObject()?.Items.GetValueOrDefault(key)?.GetString()?.Trim();

    private static bool Holds(BackupManifest? backup, RestoreTarget target) => target switch
    {
        _ when backup is null => false,
        { IsRegion: true, Name: "" } => backup.Region is not null || backup.OtherPlans is not null,
        { IsRegion: true } => backup.PlanOf(target.Name) is not null,
        _ => backup.Groups.Any(group => group.Name == target.Name),
    };

    private static bool IsShardOf(RestoreTarget region, RestoreTarget group) =>
        region.IsRegion && !group.IsRegion && group.Name.Split('.') is [var prefix, [_, ..] number] && prefix == region.Name
        && number.All(char.IsAsciiDigit);

    /// <summary>
    /// Judges a section whose group or region has not started. The application may start it later, so the section counts as misplaced only
    /// if its file has nothing of that name, and either the file or the name points to the target.
    /// </summary>
    private bool IsMeantFor(RestoreTarget target, RestoreTarget section, string file)
    {
        if (file.Length == 0 || section == target
            || (section.Name.Length == 0 ? _started.Keys.Any(static started => started.IsRegion) : _started.ContainsKey(section)))
            return false;
        var backup = ManifestOf(file, time: null);
        if (backup is null && ArchiveFolder.ScheduleOf(file) is { } schedule && schedule == target)
            return true;
        if (IsShardOf(target, section) && backup?.GroupsOutsideRegions?.Contains(section.Name) != true)
            return true;
        var typos = Math.Min(MaxTypos, target.Name.Length / 3);
        return !Holds(backup, section)
            && (Holds(backup, target) || KnownKeys.EditDistance(section.Name.ToUpperInvariant(), target.Name.ToUpperInvariant()) <= typos);
    }

    private string? WithoutFile(RestoreTarget target, string key, long value) => value == 0
        ? null
        : WithoutFile(target, key, $"{value}", value == DefaultOf(key) ? null : target.Section + (target.IsRegion ? ".group" : ""));

    /// <summary>Judges a key that only modifies a restore. In the defaults of groups, it may be meant for another group.</summary>
    private string? WithoutFile(RestoreTarget target, string key, string value, string? ownSection)
    {
        if (ownSection is null && (_configured.Exists(static section => section is { Target.IsRegion: false, File.Length: > 0 })
                || TextOf(_groupDefaults, Key) is { Length: > 0 } || _started.Values.Any(static file => file.Length > 0)))
            return null;
        var section = ownSection ?? "akka.smr.group";
        return $"{section}.{key} = {value} has no effect without {Key}, and the {target} would start empty. To restore it, set "
            + $"{target.Section}.{Key}. To start it empty, remove {key}.";
    }

    private long DefaultOf(string key) => long.TryParse(TextOf(_groupDefaults, key), out var value) ? value : 0;

    private BackupManifest? ManifestOf(string file, DateTimeOffset? time) => _manifests.TryGetValue(file, out var known) ? known
        : BackupMark.TryOpen(file, time) is { } point ? _manifests.GetOrAdd(file, point.File.Manifest)
        : null;
}
