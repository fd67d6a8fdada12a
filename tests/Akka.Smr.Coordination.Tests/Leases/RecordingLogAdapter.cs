using Akka.Event;

namespace Akka.Smr.Coordination.Tests.Leases;

/// <summary>A logging adapter that records its messages for inspection.</summary>
internal sealed class RecordingLogAdapter : ILoggingAdapter
{
    public List<(LogLevel Level, string Text)> Lines { get; } = [];

    public ILogMessageFormatter Formatter => DefaultLogMessageFormatter.Instance;

    public bool IsDebugEnabled => true;

    public bool IsInfoEnabled => true;

    public bool IsWarningEnabled => true;

    public bool IsErrorEnabled => true;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log(LogLevel logLevel, Exception? cause, string format) => Lines.Add((logLevel, format));

    public void Log(LogLevel logLevel, Exception? cause, LogMessage message) => Lines.Add((logLevel, message.ToString()!));
}
