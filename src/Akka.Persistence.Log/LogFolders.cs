using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Log.FileSystem;
using Akka.Persistence.Log.Folders;
using Akka.Shared;
using Akka.Smr.Model.Settings;

namespace Akka.Persistence.Log;

/// <summary>The folders that an actor system has open. All journals and snapshot stores with the same path share one instance.</summary>
internal sealed class LogFolders : IExtension
{
    private const string Section = JournalOptions.Section;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, LogFolder> _open = new(StringComparer.Ordinal);
    private readonly JournalOptions _options;
    private readonly ILoggingAdapter _log;

    private LogFolders(ExtendedActorSystem system)
    {
        _options = JournalOptions.Of(system.Settings.Config);
        _log = system.Log;
        WarnOfUnknownKeys(system);
    }

    /// <summary>Returns the folders of an actor system.</summary>
    public static LogFolders Of(ActorSystem system) => system.WithExtension<LogFolders, Provider>();

    /// <summary>
    /// Returns the folder from a plugin's section, or else from the common key. Throws <see cref="ConfigurationException"/> if neither is
    /// set.
    /// </summary>
    public static string PathOf(ActorSystem system, Config section)
    {
        // The warning for a misspelled key must precede the error that it causes.
        _ = Of(system);
        var own = section.GetString("folder", "");
        var path = string.IsNullOrWhiteSpace(own) ? system.Settings.Config.GetString($"{Section}.folder", "") : own;
        return string.IsNullOrWhiteSpace(path)
            ? throw new ConfigurationException(
                $"{Section}.folder is missing. Set it to the folder for this node's events and snapshots, for example: {Section}.folder "
                + $"= \"data\".")
            : Path.GetFullPath(ValueText.ExpandHome(path));
    }

    /// <summary>Opens a folder for a plugin and increments its reference count.</summary>
    public LogFolder Open(string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        var key = ResolveLinks(path);
        lock (_gate)
        {
            if (!_open.TryGetValue(key, out var folder))
            {
                folder = new LogFolder(
                    path, _options, PhysicalDisk.Instance, message => _log.Info("{0}", message), message => _log.Warning("{0}", message));
                _open.Add(key, folder);
            }

            folder.Users++;
            return folder;
        }
    }

    /// <summary>Releases a plugin's reference. After the last one, all data is on disk and another process may open the folder.</summary>
    public void Close(LogFolder folder)
    {
        lock (_gate)
        {
            if (--folder.Users > 0)
                return;
            _open.Remove(_open.First(open => open.Value == folder).Key);
            folder.Dispose();
        }
    }

    // Version 1.0.0 accepted unknown keys, so they are not refused.
    private static void WarnOfUnknownKeys(ActorSystem system)
    {
        var known = LogPersistence.DefaultConfig.GetValue(Section).GetObject().Items.Keys;
        var written = system.Settings.Config.GetConfig(Section) ?? Config.Empty;
        foreach (var key in written.IsEmpty ? [] : written.AsEnumerable().Select(static entry => entry.Key).Except(known))
            system.Log.Warning(
                "{0}.{1} is not a known setting and is ignored. The valid keys are: {2}.", Section, key, string.Join(", ", known));
    }

    /// <summary>Gives all spellings of a folder one key, so that two plugins share the folder instead of locking each other out.</summary>
    private static string ResolveLinks(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var folder = new DirectoryInfo(Path.Combine(ResolveLinks(parent), Path.GetFileName(path)));
        try
        {
            return folder.LinkTarget is not null && folder.ResolveLinkTarget(returnFinalTarget: true) is { } target
                && Paths.IsFolder(target.FullName)
                ? ResolveLinks(Path.TrimEndingDirectorySeparator(target.FullName))
                : folder.FullName;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The first request reports why the folder is unusable.
            return path;
        }
    }

    private sealed class Provider : ExtensionIdProvider<LogFolders>
    {
        public override LogFolders CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
