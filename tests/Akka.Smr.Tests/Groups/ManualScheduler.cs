using Akka.Configuration;
using Akka.Event;
using Akka.TestKit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Lets a test fire the plugin's timers. The plugin would replace <see cref="TestScheduler"/> itself with real time.</summary>
public sealed class ManualScheduler(Config config, ILoggingAdapter log) : TestScheduler(config, log);
