using Akka.Event;

namespace Akka.Smr.Runtime;

/// <summary>Logs at a level that is chosen at run time, with any number of arguments.</summary>
internal static class LogLevels
{
    public static void Write(this ILoggingAdapter log, LogLevel level, string format, params object[] args)
    {
        switch (level)
        {
            case LogLevel.ErrorLevel:
                log.Error(format, args);
                break;
            case LogLevel.WarningLevel:
                log.Warning(format, args);
                break;
            case LogLevel.InfoLevel:
                log.Info(format, args);
                break;
            default:
                log.Debug(format, args);
                break;
        }
    }
}
