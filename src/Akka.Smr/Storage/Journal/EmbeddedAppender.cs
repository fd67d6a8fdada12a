using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Persistence.Journal;
using Akka.Remote.Sockets.Loops;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Calls the <c>DirectAppender</c> of Akka.Persistence.Log, and chooses the thread that flushes. The class is bound by name, so that this
/// package depends on no journal.
/// </summary>
internal sealed class EmbeddedAppender : IRunnable, IDisposable
{
    private const string TypeName = "Akka.Persistence.Log.DirectAppender, Akka.Persistence.Log";
    private const string DirectAppend = "direct-append";
    private const string InlineFlush = "inline-flush";

    private static readonly InlinePolicy InBackground = InlinePolicy.Never(FlushInBackground);

    private readonly IDisposable _appender;
    private readonly Action<long, object, Action<Exception?>> _append;
    private readonly Action<long, Action<Exception>> _delete;
    private readonly Action _flushHere;
    private readonly Action _flushInBackground;
    private readonly EventLoops _loops;
    private readonly InlinePolicy? _flushPolicy;

    private EmbeddedAppender(ActorSystem system, IDisposable appender)
    {
        _appender = appender;
        _append = Bind<Action<long, object, Action<Exception?>>>("Append");
        _delete = Bind<Action<long, Action<Exception>>>("Delete");
        _flushHere = Bind<Action>("FlushHere");
        _flushInBackground = Bind<Action>("FlushInBackground");
        _loops = EventLoops.Of(system);
        _flushPolicy = PerSystem.Get(system, Create).Policy;
    }

    /// <summary>
    /// Throws <see cref="ConfigurationException"/> if a group would use the embedded journal with an invalid setting. Otherwise the group
    /// would start, and then report a failing journal.
    /// </summary>
    public static void CheckSettings(Config config, string journalId)
    {
        if (!IsEmbedded(config, journalId))
            return;
        _ = (IsOn(config, journalId, DirectAppend), IsOn(config, SmrDispatchers.Replicas, InlineFlush));
        Type.GetType(TypeName)?.GetMethod(nameof(CheckSettings))!.CreateDelegate<Action<Config>>()(config);
    }

    /// <summary>
    /// Opens a persistence id for direct appends. Returns null if the journal is another one, if its <c>direct-append</c> is off, or
    /// if an event adapter must see the records.
    /// </summary>
    public static EmbeddedAppender? TryOpen(ExtendedActorSystem system, string journalId, string persistenceId)
    {
        var isAllowed = ConfigCache.Get(
            system, (DirectAppend, journalId), config => IsEmbedded(config, journalId) && IsOn(config, journalId, DirectAppend));
        return isAllowed
            && Persistence.Persistence.Instance.Apply(system).AdaptersFor(journalId).Get<byte[]>() is IdentityEventAdapter
                ? OpenIfEmbedded(system, journalId, persistenceId)
                : null;
    }

    /// <summary>Opens a persistence id, whether or not direct appends are allowed. Returns null if the journal is another one.</summary>
    public static EmbeddedAppender? OpenIfEmbedded(ExtendedActorSystem system, string journalId, string persistenceId)
    {
        var (type, section) = ConfigCache.Get(system, (TypeName, journalId), config =>
            IsEmbedded(config, journalId) ? (Type.GetType(TypeName), config.GetConfig(journalId)) : default);
        return type is not null
            ? new EmbeddedAppender(system, (IDisposable)Activator.CreateInstance(type, system, section, persistenceId)!)
            : null;
    }

    /// <summary>Appends an event. On an event loop, all appends of a round share one flush at its end.</summary>
    /// <param name="sequenceNr">A number above that of the last event.</param>
    /// <param name="bytes">The event.</param>
    /// <param name="isSmall">False if so many clients are active that the loop should serve them during the flush.</param>
    /// <param name="completed">Called with null once the event is durable, and otherwise with the failure.</param>
    public void Append(long sequenceNr, byte[] bytes, bool isSmall, Action<Exception?> completed)
    {
        try
        {
            _append(sequenceNr, bytes, completed);
        }
        catch (Exception unserializable) when (unserializable is not OutOfMemoryException)
        {
            // An application may bind its own serializer to byte arrays.
            completed(unserializable);
            return;
        }

        var policy = (isSmall ? _flushPolicy : null) ?? InBackground;
        if (!_loops.TryRunInline(this, LoopStage.Flushes, policy))
            _flushInBackground();
    }

    public void Delete(long toSequenceNr, Action<Exception> failed) => _delete(toSequenceNr, failed);

    /// <summary>Deletes events, and removes their bytes from the files. The callback gets null, or a sentence with the failure.</summary>
    public void Scrub(long toSequenceNr, Action<string?> completed) =>
        Bind<Action<long, Action<Exception?>>>(nameof(Scrub))(
            toSequenceNr, failure => completed(failure is null ? null : $"Its journal keeps deleted bytes: {failure.Message}"));

    /// <summary>Flushes on the calling thread.</summary>
    public void Run() => _flushHere();

    void IThreadPoolWorkItem.Execute() => Run();

    public void Dispose() => _appender.Dispose();

    private static bool IsEmbedded(Config config, string journalId) =>
        journalId.Length > 0 && config.GetString($"{journalId}.class") == PluginInstances.EmbeddedJournal;

    // A section that the application has written in full may lack the key.
    private static bool IsOn(Config config, string section, string key) =>
        !config.HasPath($"{section}.{key}") || new SettingsReader(config.GetConfig(section), section).Switch(key);

    private static void FlushInBackground(IRunnable flush) => ((EmbeddedAppender)flush)._flushInBackground();

    private T Bind<T>(string method)
        where T : Delegate => (T)Delegate.CreateDelegate(typeof(T), _appender, method);

    /// <summary>The policy for the flushes of all groups of an actor system; null if they never run on an event loop.</summary>
    private sealed class Flushes(InlinePolicy? policy) : IExtension
    {
        public InlinePolicy? Policy => policy;
    }

    private static Flushes Create(ExtendedActorSystem system) => new(
        IsOn(system.Settings.Config, SmrDispatchers.Replicas, InlineFlush) ? new InlinePolicy(FlushInBackground) : null);
}
