using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Shared;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Byzantine.Storage;

/// <summary>
/// A validator's data folder: its key, its votes and blocks in "chain", and in "replica" the state that follows from them.
/// </summary>
internal sealed class ValidatorFolder(string path)
{
    private readonly string _path = Path.GetFullPath(ValueText.ExpandHome(path));

    private string KeyFile => Path.Combine(_path, "validator.key");

    private string UsedFile => Path.Combine(_path, "validator.used");

    public VerifyingKey CreateKey(string name)
    {
        if (!Paths.Exists(KeyFile))
        {
            PrivateFiles.CreateFolder(_path);
            SigningKey.Generate(name).Save(KeyFile);
            DurableFiles.FlushFolder(_path);
        }

        var key = LoadKey();
        return key.Name == name ? key.PublicKey
            : throw new IOException($"{_path} belongs to the validator {key.Name}. Use another folder.");
    }

    public SigningKey LoadKey() => Paths.IsFile(KeyFile) ? SigningKey.Load(KeyFile) : throw new ConfigurationException(
        $"{KeyFile} does not exist. Create it with \"smr validators init\" or Validator.CreateKey, and add the key to the roster.");

    /// <summary>True if the key has run before, so that empty storage means lost votes.</summary>
    public bool IsUsed(VerifyingKey key) => Paths.IsFile(UsedFile) && File.ReadAllText(UsedFile) == key.ToString();

    public void MarkUsed(VerifyingKey key)
    {
        using var file = PrivateFiles.Create(UsedFile);
        file.Write(Encoding.UTF8.GetBytes(key.ToString()));
        DurableFiles.Flush(file);
        DurableFiles.FlushFolder(_path);
    }

    /// <summary>Returns the settings with instances of the embedded storage in a subfolder.</summary>
    public GroupSettings StoreIn(string subfolder, GroupSettings group, ActorSystem system)
    {
        var name = $"{group.Name}-{subfolder}";
        var folder =
            Path.Combine(_path, subfolder).Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
        system.Settings.InjectTopLevelFallback(LogPersistence.DefaultConfig);
        var (journal, snapshots) = (Declare("journal.log"), Declare("snapshot-store.files"));
        return group with { StorageName = name, JournalPluginId = journal, SnapshotPluginId = snapshots };

        string Declare(string plugin)
        {
            var id = $"akka.persistence.smr-validators.{name.Replace('.', '~')}.{plugin}";
            var embedded = system.Settings.Config.GetValue($"akka.persistence.{plugin}");
            var copy = id.Split('.').Reverse().Aggregate(embedded, static (value, key) => value.AtKey(key).Root).ToConfig();
            system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($"{id}.folder = \"{folder}\"").WithFallback(copy));
            return id;
        }
    }
}
