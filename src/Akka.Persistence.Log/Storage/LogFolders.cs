using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.FileSystem;
using Akka.Smr.Model.Settings;

namespace Akka.Persistence.Log.Storage;

/// <summary>The folders that an actor system has open. Its journals and snapshot stores share one, however many there are.</summary>
internal sealed class LogFolders : IExtension
{
    private const string Section = "akka.persistence.log";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, LogFolder> _open = new(StringComparer.Ordinal);
    private readonly bool _isChecked;

    private LogFolders(ExtendedActorSystem system)
    {
        var text = system.Settings.Config.GetString($"{Section}.check-at-start", "on") ?? "";
        _isChecked = ValueText.Switch(text)
            ?? throw new ConfigurationException($"{Section}.check-at-start = \"{text}\" must be on or off.");
    }

    /// <summary>Those of an actor system.</summary>
    public static LogFolders Of(ActorSystem system) => system.WithExtension<LogFolders, Provider>();

    /// <summary>The folder that a plugin's section, or the common key, names. Throws <see cref="ConfigurationException"/> if neither does.</summary>
    public static string PathOf(ActorSystem system, Config section)
    {
        var own = section.GetString("folder", "");
        var path = string.IsNullOrWhiteSpace(own) ? system.Settings.Config.GetString($"{Section}.folder", "") : own;
        return string.IsNullOrWhiteSpace(path)
            ? throw new ConfigurationException($"{Section}.folder is missing: the folder in which this node keeps its events and snapshots, as in: {Section}.folder = \"data\".")
            : Path.GetFullPath(ValueText.ExpandHome(path));
    }

    /// <summary>Gives the folder to one more plugin.</summary>
    public LogFolder Open(string path)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        var key = ResolveLinks(path);
        lock (_gate)
        {
            if (!_open.TryGetValue(key, out var folder))
                _open.Add(key, folder = new LogFolder(path, _isChecked, PhysicalDisk.Instance));
            folder.Users++;
            return folder;
        }
    }

    /// <summary>Takes it back. After the last one everything is on the disk, and another process may open it.</summary>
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

    /// <summary>Gives all spellings of a folder one key, so that two plugins share the folder instead of locking each other out.</summary>
    private static string ResolveLinks(string path)
    {
        if (Path.GetDirectoryName(path) is not { } parent)
            return path;
        var folder = new DirectoryInfo(Path.Combine(ResolveLinks(parent), Path.GetFileName(path)));
        try
        {
            return folder.LinkTarget is not null && folder.ResolveLinkTarget(returnFinalTarget: true) is { Exists: true } target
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
