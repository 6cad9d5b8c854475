package incoming

import (
	"cmp"
	"strings"
)

// emoji converts a shortcode such as :fire:. One that it does not know stays as it is.
func emoji(shortcode string) string {
	return cmp.Or(shortcodes[strings.Trim(shortcode, ":")], shortcode)
}

// shortcodes has the emoji that are usual in alerts and reports of builds.
var shortcodes = map[string]string{
	"white_check_mark": "✅", "heavy_check_mark": "✔️", "ballot_box_with_check": "☑️", "x": "❌", "heavy_multiplication_x": "✖️",
	"warning": "⚠️", "exclamation": "❗", "heavy_exclamation_mark": "❗", "bangbang": "‼️", "question": "❓", "grey_question": "❔",
	"information_source": "ℹ️", "no_entry": "⛔", "no_entry_sign": "🚫", "stop_sign": "🛑", "octagonal_sign": "🛑", "sos": "🆘", "ok": "🆗", "new": "🆕",
	"red_circle": "🔴", "large_orange_circle": "🟠", "large_yellow_circle": "🟡", "large_green_circle": "🟢", "large_blue_circle": "🔵",
	"orange_circle": "🟠", "yellow_circle": "🟡", "green_circle": "🟢", "white_circle": "⚪", "black_circle": "⚫",
	"fire": "🔥", "rotating_light": "🚨", "boom": "💥", "zap": "⚡", "skull": "💀", "bug": "🐛", "ghost": "👻", "construction": "🚧",
	"rocket": "🚀", "tada": "🎉", "sparkles": "✨", "star": "⭐", "package": "📦", "ship": "🚢", "checkered_flag": "🏁", "robot_face": "🤖", "robot": "🤖",
	"bell": "🔔", "no_bell": "🔕", "mega": "📣", "loudspeaker": "📢", "lock": "🔒", "unlock": "🔓", "key": "🔑", "shield": "🛡️",
	"hourglass": "⌛", "hourglass_flowing_sand": "⏳", "alarm_clock": "⏰", "stopwatch": "⏱️", "calendar": "📆",
	"mag": "🔍", "link": "🔗", "memo": "📝", "book": "📖", "books": "📚", "green_book": "📗", "clipboard": "📋", "pushpin": "📌", "bulb": "💡",
	"wrench": "🔧", "hammer": "🔨", "gear": "⚙️", "recycle": "♻️", "floppy_disk": "💾", "computer": "💻", "email": "📧", "moneybag": "💰",
	"bar_chart": "📊", "chart_with_upwards_trend": "📈", "chart_with_downwards_trend": "📉",
	"arrow_up": "⬆️", "arrow_down": "⬇️", "arrow_right": "➡️", "arrow_left": "⬅️", "arrows_counterclockwise": "🔄", "point_right": "👉",
	"+1": "👍", "thumbsup": "👍", "-1": "👎", "thumbsdown": "👎", "ok_hand": "👌", "wave": "👋", "clap": "👏", "eyes": "👀",
	"smile": "😄", "cry": "😢", "scream": "😱", "heart": "❤️", "green_heart": "💚", "broken_heart": "💔",
}
