#!/bin/sh
. ../order.sh
