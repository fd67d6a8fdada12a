using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Persistence.Log.Storage;

/// <summary>The name of <see cref="BlockingExecutorConfigurator"/> in version 1.0.0, which applications may have in their HOCON.</summary>
internal sealed class SleepingThread(Config config, IDispatcherPrerequisites prerequisites)
    : BlockingExecutorConfigurator(config, prerequisites);
