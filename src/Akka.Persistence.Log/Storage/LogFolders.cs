using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log.Disks;
using Akka.Smr.Settings;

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
        lock (_gate)
        {
            if (!_open.TryGetValue(path, out var folder))
                _open.Add(path, folder = new LogFolder(path, _isChecked, PhysicalDisk.Instance));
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
            _open.Remove(folder.Path);
            folder.Dispose();
        }
    }

    private sealed class Provider : ExtensionIdProvider<LogFolders>
    {
        public override LogFolders CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
